"""Make functions and classes understand the released names of renamed.py.

A function gets a wrapper. A class is extended in place, when a program imports its former module: a second class would
differ from today's for `isinstance`, `==` and pickle.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import fields, is_dataclass
from functools import cache, wraps
from inspect import getattr_static, isfunction
from typing import Any

from .old_modules import PREFIX
from .renamed import ATTRIBUTES, PARAMETERS

Renames = Mapping[str, str]
"""Released name -> today's name."""


def with_old_parameters(former: str, name: str, value: Any) -> Any:
    """A function of a former module that takes its released keywords, too. Any other value is returned as it is."""
    if name in PARAMETERS.get(former, ()) and isfunction(value) and value.__module__.startswith(PREFIX):
        return _former_function(former, name, value)
    return value


def without_old_parameters(value: Any) -> Any:
    """Undo with_old_parameters, for a program that puts back a function that it had replaced."""
    if isfunction(value) and getattr(value, "former_function", None) is value:
        return vars(value)["__wrapped__"]
    return value


def add_to_classes(former: str, now: Any) -> None:
    """Give the classes of a former module their released names. `now` has the classes as attributes."""
    for name, renames in PARAMETERS.get(former, {}).items():
        owner, _, method = name.rpartition(".")
        if owner:
            _extend_method(getattr(now, owner), method, renames)
    for name, renames in ATTRIBUTES.get(former, {}).items():
        _add_attributes(getattr(now, name), renames)


@cache
def _former_function(former: str, name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    wrapper = _taking_old_keywords(function, PARAMETERS[former][name])
    wrapper.__module__ = PREFIX + former  # pickle finds a function by its module and its name
    wrapper.__qualname__ = name
    wrapper.former_function = wrapper  # not just True, which functools.wraps would copy to a program's own wrapper
    return wrapper


def _taking_old_keywords(function: Callable[..., Any], renames: Renames) -> Any:
    @wraps(function)
    def wrapper(*args: Any, **named: Any) -> Any:
        return function(*args, **_renamed(named, renames))

    vars(wrapper)["old_keywords"] = renames  # the museum's tests compare signatures with their help
    return wrapper


def _renamed(values: Mapping[str, Any], renames: Renames) -> dict[str, Any]:
    """Values by today's names. A released name wins, because dataclasses.replace passes all of today's fields beside it."""
    kept = {name: value for name, value in values.items() if name not in renames}
    return kept | {today: values[old] for old, today in renames.items() if old in values}


def _extend_method(owner: type, name: str, renames: Renames) -> None:
    method = getattr_static(owner, name)
    if isinstance(method, classmethod | staticmethod):
        setattr(owner, name, type(method)(_taking_old_keywords(method.__func__, renames)))
    else:
        setattr(owner, name, _taking_old_keywords(method, renames))


def _add_attributes(owner: Any, renames: Renames) -> None:
    def set_state(self: Any, state: Mapping[str, Any]) -> None:
        vars(self).update(_renamed(state, renames))

    for old, today in renames.items():
        member = getattr_static(owner, today, None)
        is_method = isfunction(member) and today not in getattr(owner, "__dataclass_fields__", ())
        setattr(owner, old, member if is_method else _alias_of(today))
    if isfunction(owner.__init__):
        _extend_method(owner, "__init__", renames)
    if not hasattr(owner, "__slots__") and not hasattr(owner, "__setstate__"):
        owner.__setstate__ = set_state
    elif hasattr(owner, "__slots__") and is_dataclass(owner):
        owner.__setstate__ = _set_slots  # type: ignore[union-attr]


def _set_slots(self: Any, state: list[Any]) -> None:
    """A frozen dataclass with slots is pickled as the list of its values. Fields that were added since get their defaults."""
    for place, field in enumerate(fields(self)):
        object.__setattr__(self, field.name, state[place] if place < len(state) else field.default)


def _alias_of(name: str) -> property:
    return property(lambda self: getattr(self, name), lambda self, value: setattr(self, name, value))
