"""Load a pickle without running or importing anything that it names. Standard library only.

An allowed name calls a function of ours. Any other name becomes a stand-in, which only records what the pickle does with it.
The values may be cyclic, very deep, or shared exponentially often. So do not hash or print one whose type is unchecked.
"""

from __future__ import annotations

import os
import pickle
import struct
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import IO, Any, ClassVar

MOST_STEPS = 8_000_000
"""Most instructions of one file. A tensor takes 30 to 90, and a number one."""
LONG_BYTES = 256
"""A string of at least this size is not loaded."""
PERSISTENT = "persistent id"
"""Name of the stand-in for data outside the pickle, such as a storage of torch."""
TORCH_MAGIC = 0x1950A86A20F9469CFC6C
"""Value of the first pickle of a file in the format that torch wrote before version 1.6."""


class TooComplex(ValueError):
    """A pickle takes more work than is allowed."""


class Budget:
    """Counts the steps of some work, and raises TooComplex beyond MOST_STEPS."""

    def __init__(self) -> None:
        self.left = MOST_STEPS

    def spend(self, steps: int = 1) -> None:
        self.left -= steps
        if self.left < 0:
            raise TooComplex("a pickle with millions of Python objects")


@dataclass(eq=False, slots=True)
class LongString:
    """Where a string lies in the stream, in bytes, and its codec; '' for bytes that lie there as they are."""

    start: int
    size: int
    codec: str
    is_text: bool


@dataclass(eq=False, slots=True)
class Name:
    """Stands for a function or a class, such as 'collections.OrderedDict'. An allowed one has a replacement."""

    text: str
    replacement: Callable | None = None

    def __call__(self, *arguments: Any) -> Any:
        return self.replacement(*arguments) if self.replacement else StandIn(self.text, arguments)


@dataclass(eq=False, repr=False, slots=True)
class StandIn:
    """Stands for an object. A dictionary is one, too, so that its keys are never hashed.

    Attributes:
        name: of the function or class that makes it; '' if that is itself the result of a call.
        state: its attributes, or whatever its __getstate__ returned.
        pairs: the keys and values that were set in it.
    """

    name: str
    arguments: tuple = ()
    state: Any = None
    appended: list | None = None
    pairs: list[tuple[Any, Any]] | None = None

    def __call__(self, *arguments: Any) -> StandIn:
        return StandIn("", arguments)

    def __setstate__(self, state: Any) -> None:
        self.state = state

    def __setitem__(self, key: Any, value: Any) -> None:
        self.pairs = self.pairs or []
        self.pairs.append((key, value))

    def append(self, value: Any) -> None:
        self.appended = self.appended or []
        self.appended.append(value)


class _ShortLines:
    """A stream that refuses to load a long line. Only numbers and names are read as lines."""

    def __init__(self, stream: IO[bytes]) -> None:
        self.read = stream.read
        self._stream = stream

    def readline(self) -> bytes:
        line = self._stream.readline(4 * LONG_BYTES)
        if not line.endswith(b"\n"):
            raise ValueError("a pickle with an unfinished line")
        return line


_STANDARD: dict[bytes, Callable[[Any], None]] = {bytes([code]): step for code, step in pickle._Unpickler.dispatch.items()}
"""Instruction -> how the standard library carries it out."""


def _counted(step: Callable[[Any], None]) -> Callable[[Any], None]:
    def counted_step(unpickler: InertUnpickler) -> None:
        unpickler.budget.spend()
        step(unpickler)

    return counted_step


class InertUnpickler(pickle._Unpickler):
    """Loads the pickles of a stream, one with each call. Strings of Python 2 become bytes, and sets become lists.

    It extends the Python version of pickle.Unpickler, because the instructions of the C version cannot be limited. That one
    allocates gigabytes for a large index of its memo, and hangs or crashes while it hashes a nested key.

    Args:
        allowed: names of functions and classes -> what to call in their place. These must return only numbers, strings
            and stand-ins, because a pickle can call and change what they return.
        check_name: is given the name of each function and class, and may raise a ValueError to stop there.

    Attributes:
        persistent_ids: those of all pickles so far.
    """

    stack: list[Any]
    metastack: list[list[Any]]
    memo: dict[int, Any]

    def __init__(
        self, stream: IO[bytes], allowed: Mapping[str, Callable], check_name: Callable[[str], Any], budget: Budget
    ) -> None:
        super().__init__(_ShortLines(stream), encoding="bytes")
        self.persistent_ids: list[Any] = []
        self._stream = stream
        self._allowed = allowed
        self._check_name = check_name
        self.budget = budget

    def load(self) -> Any:
        """The value of the next pickle. Raises ValueError if it is damaged, and TooComplex."""
        try:
            value = super().load()
        except (EOFError, struct.error) as error:
            raise ValueError("a pickle that ends too early") from error
        except (pickle.UnpicklingError, LookupError, TypeError, AttributeError, OverflowError) as error:
            raise ValueError("a pickle whose instructions do not fit together") from error
        if self.stack or self.metastack:
            raise ValueError("a pickle that ends too early")
        self.memo.clear()
        return value

    def find_class(self, module: str, name: str, /) -> Name:
        text = f"{module}.{name}"
        self._check_name(text)
        return Name(text, self._allowed.get(text))

    def persistent_load(self, stated: Any, /) -> StandIn:
        self.persistent_ids.append(stated)
        return StandIn(PERSISTENT, (stated,))

    def _call(self, has_keywords: bool = False) -> None:
        if has_keywords:
            _STANDARD[pickle.TUPLE2](self)
        self.budget.spend(len(self.stack[-1]) // 8)  # each call copies its arguments, which many calls may share
        _STANDARD[pickle.REDUCE](self)

    def _dictionary(self, is_marked: bool) -> None:
        """Protocol 0 gives the first keys and values after a mark."""
        if is_marked:
            _STANDARD[pickle.LIST](self)
        values = self.stack.pop() if is_marked else []
        self.stack.append(StandIn("dict", pairs=list(zip(values[::2], values[1::2], strict=True)) or None))

    def _put(self) -> None:
        index = int(_ShortLines(self._stream).readline())
        if index not in range(2**32):  # larger numbers could all have one hash
            raise ValueError("a pickle with an impossible index")
        self.memo[index] = self.stack[-1]

    def _counted_string(self, length_bytes: int, codec: str = "") -> None:
        """If the string reaches beyond the stream, the next instruction is missed."""
        self._string(int.from_bytes(self._stream.read(length_bytes), "little"), codec, is_text=bool(codec))

    def _escaped_string(self, codec: str, is_text: bool) -> None:
        """A string of protocol 0 fills a line. One of Python 2 stands in quotes."""
        start = self._stream.tell()
        while (block := self._stream.readline(2**16)) and not block.endswith(b"\n"):
            pass
        end = self._stream.tell()
        quote = 0 if is_text else 1
        self._stream.seek(start + quote)
        self._string(max(0, end - 1 - start - 2 * quote), codec, is_text)
        self._stream.seek(end)

    def _string(self, size: int, codec: str, is_text: bool) -> None:
        """A long string stays in the stream, because an array may be larger than the memory."""
        if size >= LONG_BYTES:
            self.stack.append(LongString(self._stream.seek(size, os.SEEK_CUR) - size, size, codec, is_text))
        elif is_text:
            self.stack.append(self._stream.read(size).decode(codec, "replace"))
        else:
            self.stack.append(self._stream.read(size).decode(codec or "latin-1").encode("latin-1"))

    def _skip_frame_size(self) -> None:
        """A frame only tells how much to read ahead. Without frames, the stream's position is that of the instruction."""
        self._stream.read(8)

    INSTRUCTIONS: ClassVar[dict[bytes, Any]] = _STANDARD | {
        **dict.fromkeys((pickle.REDUCE, pickle.NEWOBJ), _call),
        pickle.NEWOBJ_EX: partial(_call, has_keywords=True),
        pickle.EMPTY_DICT: partial(_dictionary, is_marked=False),
        pickle.DICT: partial(_dictionary, is_marked=True),
        pickle.EMPTY_SET: _STANDARD[pickle.EMPTY_LIST],
        pickle.ADDITEMS: _STANDARD[pickle.APPENDS],
        pickle.FROZENSET: _STANDARD[pickle.LIST],
        pickle.PUT: _put,
        pickle.FRAME: _skip_frame_size,
        **dict.fromkeys((pickle.BINSTRING, pickle.BINBYTES, pickle.LONG4), partial(_counted_string, length_bytes=4)),
        **dict.fromkeys((pickle.BINBYTES8, pickle.BYTEARRAY8), partial(_counted_string, length_bytes=8)),
        pickle.SHORT_BINUNICODE: partial(_counted_string, length_bytes=1, codec="utf-8"),
        pickle.BINUNICODE: partial(_counted_string, length_bytes=4, codec="utf-8"),
        pickle.BINUNICODE8: partial(_counted_string, length_bytes=8, codec="utf-8"),
        pickle.STRING: partial(_escaped_string, codec="unicode_escape", is_text=False),
        pickle.UNICODE: partial(_escaped_string, codec="raw_unicode_escape", is_text=True),
    }
    dispatch: ClassVar = {
        code[0]: _counted(step)
        for code, step in INSTRUCTIONS.items()
        if code not in (pickle.EXT1, pickle.EXT2, pickle.EXT4)  # these take real objects from a cache of the process
    }
