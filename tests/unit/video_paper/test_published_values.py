"""Published values stand beside the paper's own models, and beside no others."""

import yaml

from vidmem._video_paper.exhibits.published import published_rates


def test_each_model_of_the_papers_configuration_gets_its_own_row(root):
    config = yaml.safe_load((root / "configs/paper-video.yaml").read_text())

    def percent(name, dataset, **changed):
        model = config["models"][name] | changed
        return published_rates(model, config["corpora"][model["corpus"]], dataset).get("content", [None])[0]

    prompted = ("modelscope", "lavie", "videocrafter1", "videocrafter")
    assert [percent(name, "webvid") for name in prompted] == [18.02, 20.21, 3.81, 3.93]
    assert (percent("modelscope-laion", "laion"), percent("ramvid", "")) == (15.40, 45.00)
    assert percent("lavie", "laion") is None
    assert percent("modelscope", "webvid", path="my-fine-tuning") is None
    assert percent("modelscope", "webvid", adapters=[{"path": "lora.safetensors"}]) is None
