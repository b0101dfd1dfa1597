"""Find the arrays, texts and opaque data among the objects of a loaded pickle."""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from typing import Any

import numpy as np

from ....._base.unpickling import PERSISTENT, Budget, StandIn, TooComplex
from .entries import FEWEST_VALUES, Entries, Opaque, as_parameters, below, unreadable_array
from .pickled_arrays import NumpyArray, Storage, numpy_array, tensor_entries
from .pickled_strings import IMAGE_FILE, String, as_opaque, texts_of, word
from .regions import Region
from .stored import StoredArray

MOST_DEPTH = 150
"""Most levels of nested objects. A module inside a network takes three."""
MOST_LIST_AXES = 5
EMBEDDED_STORAGE = "torch.storage._load_from_bytes"
"""The call by which pickle.dump writes the numbers of a tensor."""
TENSOR = re.compile(r"torch\._utils\._rebuild_(q?tensor|tensor_v[23])$")
PARAMETER = re.compile(r"torch\._utils\._rebuild_parameter|torch\.nn\.parameter\.Parameter$")
NETWORK = re.compile(r"(dnnlib\.tflib\.network|tfutil)\.Network$")
"""The networks of StyleGAN and its predecessor for TensorFlow."""
WRAPPER = re.compile(r"torch\._utils\._rebuild_device_tensor|torch\.jit\._pickle\.|tensorflow\..*\.convert_to_tensor$")
"""Calls that return their first argument in another form."""
NO_DATA = re.compile(r"(dill\._dill\._create|cloudpickle\..*)_(code|function)$|numpy\.dtype$|torch\._utils\._rebuild_meta")
OF_WORDS = re.compile(r"pandas\..*StringArray$|tokenizers\.|sentencepiece\.|transformers\..*Tokenizer")
"""Objects whose strings of bytes hold words. Lightning may save a tokenizer among its hyperparameters."""
OPAQUE = {
    re.compile(r"PIL\.\w+\.\w*Image(File)?$"): "a pickled image of PIL",
    re.compile(r"torch\._utils\._rebuild_sparse|scipy\.sparse\."): "a sparse array",
    re.compile(r"torch\._utils\._rebuild_nested"): "a nested tensor",
}


class Walk:
    """A walk through the objects of one pickle. Each is examined once, however often it is referred to.

    Args:
        pickle: where its long strings lie.
        storage_of: finds the numbers for a call that stands for a storage of torch.
    """

    def __init__(self, pickle: Region, storage_of: Callable[[StandIn], Storage], budget: Budget) -> None:
        self._pickle = pickle
        self._storage_of = storage_of
        self._budget = budget
        self._depth = 0
        self._known: dict[int, tuple[Any, Entries]] = {}  # it keeps each object, so that no other gets its id

    def entries(self, value: Any) -> Entries:
        """All entries in a value. Raises TooComplex if it is too deep, or has too many."""
        self._budget.spend()
        if isinstance(value, String):
            return [("", opaque)] if (opaque := as_opaque(value, self._pickle)) else []
        if not isinstance(value, StandIn | list | tuple):
            return []
        if id(value) not in self._known:
            self._known[id(value)] = (value, [])  # a reference back to it adds nothing
            self._depth += 1
            if self._depth > MOST_DEPTH:
                raise TooComplex(f"a pickle with more than {MOST_DEPTH} levels of nested objects")
            self._known[id(value)] = (value, self._of_call(value) if isinstance(value, StandIn) else self._of_list(value))
            self._depth -= 1
        return self._known[id(value)][1]

    def _of_children(self, children: Iterable[tuple[Any, Any]]) -> Entries:
        entries: Entries = []
        for place, (key, value) in enumerate(children):
            if found := self.entries(value):
                name = word(key) if isinstance(key, str | bytes) else str(key if isinstance(key, int | float) else place)
                self._budget.spend(sum(4 + (len(name) + len(inner)) // 32 for inner, _ in found))  # by their memory
                entries += below(name, as_parameters(found) if name in ("_parameters", "_buffers") else found)
        return entries

    def _of_call(self, call: StandIn) -> Entries:
        if TENSOR.match(call.name):
            return tensor_entries(call, self._storage_of(call.arguments[0]))
        if array := numpy_array(call):
            return self._of_objects(array) if isinstance(array.data, list) else array.entries(self._pickle)
        if call.name.endswith(("tensor._rebuild_from_type", "tensor._rebuild_from_type_v2")):  # a subclass of Tensor
            function, _, arguments, attributes = call.arguments
            return self._of_children([("", StandIn(function.text, arguments)), ("", attributes)])
        if call.name == PERSISTENT and word(call.arguments[0][0]) == "module":  # a class, with its source code
            return []
        if call.name in (PERSISTENT, EMBEDDED_STORAGE):
            is_large = self._storage_of(call).region.size >= FEWEST_VALUES
            return [("", Opaque("a storage of torch without a shape"))] if is_large else []
        if WRAPPER.match(call.name):
            return self.entries(call.arguments[0])
        name = call.name
        if what := next((what for names, what in OPAQUE.items() if names.match(name)), ""):
            return [("", Opaque(what))]
        if PARAMETER.match(name):
            return as_parameters(self._of_children([("", call.arguments[0] if call.arguments else call.state)]))
        entries = [] if NO_DATA.match(name) else self._of_children(self._contents(call))
        if OF_WORDS.match(name):
            return [(key, entry) for key, entry in entries if entry is IMAGE_FILE]
        is_state_dict = name == "collections.OrderedDict" and any(word(key) == "_metadata" for key, _ in _pairs(call.state))
        return as_parameters(entries) if is_state_dict or NETWORK.match(name) else entries

    def _contents(self, call: StandIn) -> Iterator[tuple[Any, Any]]:
        """The keys and values in any object. Some, like the outputs of diffusers, store each value in several ways."""
        arguments = call.arguments
        pairs = _pairs(call)
        if call.name == "collections.OrderedDict" and arguments:  # as Python 2 writes it
            pairs = arguments[0]
            arguments = ()
        attributes = _pairs(call.state) if isinstance(call.state, StandIn) and call.state.name == "dict" else [("", call.state)]
        unnamed = [("", arguments[0])] if len(arguments) == 1 else list(enumerate(arguments))
        earlier: set[int] = set()
        for group in (pairs, [("", call.appended)], attributes, unnamed):
            self._budget.spend(len(group) // 4)
            yield from ((key, value) for key, value in group if id(value) not in earlier)
            earlier.update(id(value) for _, value in group)

    def _of_objects(self, array: NumpyArray) -> Entries:
        if len(array.data) != math.prod(array.shape):
            raise ValueError(f"it claims {math.prod(array.shape):,} objects, but has {len(array.data):,}")
        if len(array.shape) > 1 and self._shape_of(array.data, axes=1):
            return unreadable_array("pickled numbers", array.shape)
        return self.entries(array.data if array.shape else array.data[0])

    def _of_list(self, values: Sequence[Any]) -> Entries:
        shape = self._shape_of(values, MOST_LIST_AXES)
        if len(shape) > 1:
            is_large = sorted(shape)[-2] ** 2 >= FEWEST_VALUES or max(shape[1:]) >= FEWEST_VALUES
            return [("", Opaque(f"nested lists of numbers with the shape {shape}"))] if is_large else []
        if shape:
            return _of_numbers(values)
        if values and all(isinstance(value, String) and not as_opaque(value, self._pickle) for value in values):
            return [("", partial(texts_of, values, self._pickle))]
        return self._of_children(enumerate(values))

    def _shape_of(self, values: Any, axes: int) -> tuple[int, ...]:
        """The shape of nested lists of numbers with up to so many axes; () for anything else, and if their lengths differ."""
        if not axes or not isinstance(values, list | tuple) or not values:
            return ()
        self._budget.spend(len(values))
        if all(isinstance(value, int | float) for value in values):
            return (len(values),)
        inner = self._shape_of(values[0], axes - 1)
        return (len(values), *inner) if inner and all(self._shape_of(row, axes - 1) == inner for row in values[1:]) else ()


def _of_numbers(values: Sequence[float]) -> Entries:
    """Labels, and other lists of numbers that are long enough for an image."""
    if len(values) < (2 if all(type(value) is int for value in values) else FEWEST_VALUES):
        return []
    array = np.array(values)
    array.flags.writeable = False
    return [] if array.dtype.hasobject else [("", StoredArray(array.shape, array.dtype, array.view))]


def _pairs(value: Any) -> list[tuple[Any, Any]]:
    return (value.pairs or []) if isinstance(value, StandIn) else []
