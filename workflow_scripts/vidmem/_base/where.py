"""Values for the `where` of an error: texts for people that keep their parts, so that no code has to parse them.

Formatting such a value gives plain text. So name a key below another one with `ConfigKey.inner`.
"""

from __future__ import annotations

from os import PathLike


class ConfigKey(str):
    """A key of the configuration, with dots between its levels.

    >>> where = ConfigKey("models.mine").inner("size")
    >>> where, where.key, where.below("models.mine"), where.below("corpora")
    ('config key models.mine.size', 'models.mine.size', 'size', '')
    """

    __slots__ = ("key",)
    key: str

    def __new__(cls, key: str) -> ConfigKey:
        where = super().__new__(cls, f"config key {key}")
        where.key = key
        return where

    def __reduce__(self) -> tuple:
        return ConfigKey, (self.key,)

    def inner(self, key: str) -> ConfigKey:
        """A key inside this one."""
        return ConfigKey(f"{self.key}.{key}")

    def below(self, section: str) -> str:
        """The rest of the key after a section; '' if it lies elsewhere."""
        return self.key.removeprefix(f"{section}.") if self.key.startswith(f"{section}.") else ""


class InFile(str):
    """A part of a file, such as a line of a list.

    >>> where = InFile("clips.csv", "line 3")
    >>> where, where.file, where.part
    ('clips.csv, line 3', 'clips.csv', 'line 3')
    """

    __slots__ = ("file", "part")
    file: str
    part: str

    def __new__(cls, file: PathLike | str, part: str) -> InFile:
        where = super().__new__(cls, f"{file}, {part}")
        where.file, where.part = str(file), part
        return where

    def __reduce__(self) -> tuple:
        return InFile, (self.file, self.part)


class OfSource(str):
    """The file or folder of a source of a corpus, with the name of that source.

    >>> OfSource("clips.csv", "training")
    'clips.csv (source training)'
    """

    __slots__ = ("file", "name")
    file: str
    name: str

    def __new__(cls, file: PathLike | str, name: str) -> OfSource:
        where = super().__new__(cls, f"{file} (source {name})")
        where.file, where.name = str(file), name
        return where

    def __reduce__(self) -> tuple:
        return OfSource, (self.file, self.name)


def file_named_by(where: str) -> str:
    """The file that the `where` of an error names. A plain text is taken for a path."""
    return where.file if isinstance(where, InFile | OfSource) else where
