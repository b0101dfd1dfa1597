"""Columns that mean the same in several tables."""

from __future__ import annotations

MODEL = {"model": "Name of the model."}
CORPUS = {"corpus": "Name of the corpus, which holds the training data."}
AUC = {"auc, auc_low, auc_high": "Area under the ROC curve (AUC), with its interval."}
STATUS = {"status, reason": "The [status](tables.md#what-the-statuses-mean), and why it is not `ok`."}
REASON_CODE = {"reason_code": "The [codes](matches.md#reason-codes) of `reason`, which programs should read instead."}
