"""Parse a pickle into plain values, without running or importing anything that it names. Standard library only.

A pickle is a program for a stack machine, which the module pickletools documents. Loading it would call any function that it
names. Here a call only becomes a record of its name and arguments, and a long string a record of where it lies.

The values may be cyclic, very deep, or shared exponentially often. So do not hash or print one whose type is unchecked.
"""

from __future__ import annotations

import os
import pickletools
from collections.abc import Callable
from dataclasses import dataclass
from typing import IO, Any

MOST_STEPS = 8_000_000
"""Most instructions of one file. A tensor takes 30 to 90, and a number one."""
LONG_BYTES = 256
"""A string of at least this size is not loaded."""
PERSISTENT = "persistent id"
"""Name of the Call that stands for data outside the pickle, such as a storage of torch."""
TORCH_MAGIC = 0x1950A86A20F9469CFC6C
"""Value of the first pickle of a file in the format that torch wrote before version 1.6."""

_INSTRUCTIONS = {one.code.encode("latin-1"): one for one in pickletools.opcodes}
_CONSTANTS = {"NONE": None, "NEWTRUE": True, "NEWFALSE": False, "EMPTY_TUPLE": ()}
_LENGTH_BYTES = {
    **dict.fromkeys(("SHORT_BINSTRING", "SHORT_BINBYTES", "SHORT_BINUNICODE"), 1),
    **dict.fromkeys(("BINSTRING", "BINBYTES", "BINUNICODE", "LONG4"), 4),
    **dict.fromkeys(("BINBYTES8", "BYTEARRAY8", "BINUNICODE8"), 8),
}
"""Instruction with a string of any size -> the size of the number that states its length."""


class TooComplex(ValueError):
    """A pickle takes more work than is allowed."""


@dataclass(eq=False, slots=True)
class Name:
    """A function or a class, such as 'collections.OrderedDict'."""

    text: str


@dataclass(eq=False, slots=True)
class LongString:
    """Where a string lies in the stream, in bytes, and its codec; '' for bytes that lie there as they are."""

    start: int
    size: int
    codec: str
    is_text: bool


@dataclass(eq=False, repr=False, slots=True)
class Call:
    """An object that loading would have made. A dictionary is one, too, so that its keys are never hashed.

    Attributes:
        name: of the function or class; '' if that is itself the result of a call.
        state: its attributes, or whatever its __getstate__ returned.
        items: what was appended to it.
        pairs: the keys and values that were set in it.
    """

    name: str
    arguments: tuple = ()
    state: Any = None
    items: list | None = None
    pairs: list[tuple[Any, Any]] | None = None


def call_of(function: Any, arguments: tuple) -> Call:
    """The record of a call."""
    if not isinstance(arguments, tuple):
        raise ValueError("a call without arguments")
    return Call(function.text if isinstance(function, Name) else "", arguments)


class Budget:
    """Counts the steps of some work, and raises TooComplex beyond MOST_STEPS."""

    def __init__(self) -> None:
        self.left = MOST_STEPS

    def spend(self, steps: int = 1) -> None:
        self.left -= steps
        if self.left < 0:
            raise TooComplex("a pickle with millions of Python objects")


class Parser:
    """Parses the pickles of a stream, of the protocols 0 to 5. Strings of Python 2 become bytes, and sets become lists.

    Args:
        check_name: is given the name of each function and class, and may raise an error to stop there.

    Attributes:
        persistent_ids: those of all pickles so far.
    """

    def __init__(self, stream: IO[bytes], check_name: Callable[[str], None], budget: Budget | None = None) -> None:
        self.persistent_ids: list[Any] = []
        self._stream = stream
        self._check_name = check_name
        self._budget = budget or Budget()
        self._stack: list[Any] = []
        self._marks: list[int] = []
        self._memo: dict[int, Any] = {}

    def parse(self) -> Any:
        """The value of the next pickle. Raises ValueError if it is damaged, and TooComplex."""
        try:
            while (code := self._stream.read(1)) != b".":
                self._budget.spend()
                if code not in _INSTRUCTIONS:
                    raise ValueError("a pickle with an unknown instruction" if code else "a pickle that ends too early")
                instruction = _INSTRUCTIONS[code]
                self._step(instruction.name, self._argument(instruction) if instruction.arg else None)
            if len(self._stack) != 1 or self._marks:
                raise ValueError("a pickle that ends too early")
        except (LookupError, TypeError, AttributeError, OverflowError) as error:
            raise ValueError("a pickle whose instructions do not fit together") from error
        self._memo.clear()
        return self._stack.pop()

    def _argument(self, instruction: Any) -> Any:
        """The readers of pickletools would load a string or a line of any size."""
        name = instruction.name
        if instruction.arg.n > 0 or name == "LONG1":
            return instruction.arg.reader(self._stream)
        if name in _LENGTH_BYTES:
            size = int.from_bytes(self._stream.read(_LENGTH_BYTES[name]), "little")
            return self._string(size, "utf-8", True) if "UNICODE" in name else self._string(size, "", False)
        match name:
            case "STRING" | "UNICODE":
                return self._escaped_string(is_text=name == "UNICODE")
            case "GLOBAL" | "INST":
                return self._name(self._line(), self._line())
            case "FLOAT":
                return float(self._line())
            case "PERSID":
                return self._line()
            case "PUT" | "GET":
                return int(self._line()) % 2**32  # larger numbers could all have one hash
        digits = self._line()
        return digits == "01" if digits in ("00", "01") else int(digits.removesuffix("L"))

    def _line(self) -> str:
        line = self._stream.readline(4 * LONG_BYTES)
        if not line.endswith(b"\n"):
            raise ValueError("a pickle with an unfinished line")
        return line[:-1].decode(errors="replace")

    def _string(self, size: int, codec: str, is_text: bool) -> LongString | str | bytes:
        """If the string reaches beyond the stream, the next instruction is missed."""
        if size >= LONG_BYTES:
            return LongString(self._stream.seek(size, os.SEEK_CUR) - size, size, codec, is_text)
        data = self._stream.read(size)
        if is_text:
            return data.decode(codec, "replace")
        return data.decode(codec).encode("latin-1") if codec else data

    def _escaped_string(self, is_text: bool) -> LongString | str | bytes:
        """A string of protocol 0 fills a line. One of Python 2 stands in quotes."""
        start = self._stream.tell()
        while (block := self._stream.readline(2**16)) and not block.endswith(b"\n"):
            pass
        end = self._stream.tell()
        quote = 0 if is_text else 1
        self._stream.seek(start + quote)
        size = max(0, end - 1 - start - 2 * quote)
        string = self._string(size, "raw_unicode_escape" if is_text else "unicode_escape", is_text)
        self._stream.seek(end)
        return string

    def _name(self, module: str, name: str) -> Name:
        text = ".".join((module, name))
        self._check_name(text)
        return Name(text)

    def _take(self, count: int | None = None) -> list[Any]:
        """Remove so many values from the stack; by default those since the last mark."""
        start = self._marks.pop() if count is None else len(self._stack) - count
        if start < 0:
            raise IndexError
        taken = self._stack[start:]
        del self._stack[start:]
        return taken

    def _step(self, name: str, argument: Any) -> None:
        stack = self._stack
        match name:
            case "BINPUT" | "LONG_BINPUT" | "PUT":
                self._memo[argument] = stack[-1]
            case "MEMOIZE":
                self._memo[len(self._memo)] = stack[-1]
            case "BINGET" | "LONG_BINGET" | "GET":
                stack.append(self._memo[argument])
            case "PROTO" | "FRAME" | "READONLY_BUFFER":
                pass
            case _ if argument is not None and name not in ("INST", "PERSID", "EXT1", "EXT2", "EXT4"):
                stack.append(argument)
            case "MARK":
                self._marks.append(len(stack))
            case "APPEND" | "APPENDS" | "ADDITEMS":
                self._append(self._take(1 if name == "APPEND" else None))
            case "SETITEM" | "SETITEMS":
                pairs = _paired(self._take(2 if name == "SETITEM" else None))
                stack[-1].pairs = stack[-1].pairs or []
                stack[-1].pairs += pairs
            case "BUILD":
                state = stack.pop()
                stack[-1].state = state
            case "POP" | "POP_MARK":
                self._take(None if name == "POP_MARK" or self._marks[-1:] == [len(stack)] else 1)
            case _:
                stack.append(_CONSTANTS[name] if name in _CONSTANTS else self._built(name, argument))

    def _append(self, items: list[Any]) -> None:
        target = self._stack[-1]
        if isinstance(target, Call):
            target.items = target.items or []
            target = target.items
        target.extend(items)

    def _built(self, name: str, argument: Any) -> Any:
        """The value that an instruction makes from those on the stack."""
        match name:
            case "TUPLE" | "TUPLE1" | "TUPLE2" | "TUPLE3":
                return tuple(self._take(None if name == "TUPLE" else int(name[-1])))
            case "REDUCE" | "NEWOBJ":
                return call_of(*self._take(2))
            case "BINPERSID" | "PERSID":
                self.persistent_ids.append(argument if name == "PERSID" else self._stack.pop())
                return Call(PERSISTENT, (self.persistent_ids[-1],))
            case "EMPTY_LIST" | "EMPTY_SET":
                return []
            case "LIST" | "FROZENSET":
                return self._take()
            case "EMPTY_DICT" | "DICT":
                return Call("dict", pairs=_paired(self._take()) if name == "DICT" else None)
            case "STACK_GLOBAL":
                return self._name(*self._take(2))
            case "NEWOBJ_EX":
                function, arguments, keywords = self._take(3)
                return call_of(function, (arguments, keywords))
            case "INST":
                return call_of(argument, tuple(self._take()))
            case "OBJ":
                function, *arguments = self._take()
                return call_of(function, tuple(arguments))
            case "DUP":
                return self._stack[-1]
        raise ValueError(f"a pickle that needs more than its file ({name})")


def _paired(values: list[Any]) -> list[tuple[Any, Any]]:
    return list(zip(values[::2], values[1::2], strict=True))
