"""Make mypy refuse an unknown key of a record in `record.get("key")` and `"key" in record`.

By itself, mypy checks only `record["key"]`. The optional keys of a verdict are read in the other two ways, where a misspelt
key would silently count as absent.
"""

from collections.abc import Callable

from mypy.errorcodes import TYPEDDICT_ITEM
from mypy.nodes import StrExpr
from mypy.plugin import MethodContext, Plugin
from mypy.plugins.default import DefaultPlugin
from mypy.types import Type, TypedDictType, get_proper_type

MAPPINGS = ("typing.Mapping", "typing._TypedDict", "typing_extensions._TypedDict")
READERS = {f"{mapping}.{method}" for mapping in MAPPINGS for method in ("get", "__contains__")}


class KnownKeys(Plugin):
    """Checks the key, and then leaves the type of the result to mypy's own hook."""

    def get_method_hook(self, fullname: str) -> Callable[[MethodContext], Type] | None:
        """The check for the methods in READERS."""
        if fullname not in READERS:
            return None
        usual = DefaultPlugin(self.options).get_method_hook(fullname)

        def check(call: MethodContext) -> Type:
            record, key = get_proper_type(call.type), call.args[0][0]
            if isinstance(record, TypedDictType) and isinstance(key, StrExpr) and key.value not in record.items:
                errors = call.api.msg.errors
                silencers, errors._watchers = errors._watchers, []  # mypy tries `in` with its errors silenced
                call.api.fail(f'The record has no key "{key.value}"', key, code=TYPEDDICT_ITEM)
                errors._watchers = silencers
            return usual(call) if usual else call.default_return_type

        return check


def plugin(version: str) -> type[Plugin]:
    """The entry point that mypy calls."""
    return KnownKeys
