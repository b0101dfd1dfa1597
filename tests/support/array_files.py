"""Writers of the file formats that hold arrays, without torch. Each returns the bytes of a file."""

import gzip
import io
import json
import pickle
import struct
import tarfile
import zipfile
from collections import OrderedDict
from dataclasses import dataclass

import numpy as np

from vidmem._inputs.datasets.arrays.containers.opening import open_container
from vidmem._inputs.datasets.arrays.containers.stored import copied
from vidmem._inputs.datasets.items.item import Place
from vidmem._inputs.datasets.items.places import MEMBER, part_text

TYPES = {
    "float64": ("Double", "F64"),
    "float32": ("Float", "F32"),
    "float16": ("Half", "F16"),
    "bfloat16": ("BFloat16", "BF16"),
    "int64": ("Long", "I64"),
    "int32": ("Int", "I32"),
    "int16": ("Short", "I16"),
    "int8": ("Char", "I8"),
    "uint8": ("Byte", "U8"),
    "uint16": (None, "U16"),
    "bool": ("Bool", "BOOL"),
}
"""Type -> its storage in torch, and its name in safetensors."""


@dataclass
class Tensor:
    """An array that is saved in a special way. `view` is an offset, a shape and strides in elements, which may be wrong."""

    array: np.ndarray
    bfloat16: bool = False
    parameter: bool = False
    view: tuple | None = None

    @property
    def type_name(self):
        return "bfloat16" if self.bfloat16 else self.array.dtype.name

    def data(self, order="<"):
        if self.bfloat16:
            return ((self.array.astype(np.float32).view(np.uint32) + 0x8000) >> 16).astype(f"{order}u2").tobytes()
        return self.array.astype(self.array.dtype.newbyteorder(order)).tobytes()


class _Python2Pickler(pickle._Pickler):
    """Writes texts and bytes as the strings of Python 2."""

    def save(self, value, save_persistent_id=True):
        if not isinstance(value, str | bytes):
            return super().save(value, save_persistent_id)
        data = value.encode() if isinstance(value, str) else value
        self.write(b"T" + struct.pack("<I", len(data)) + data if self.bin else b"S" + repr(data)[1:].encode() + b"\n")


class _TorchPickler(pickle._Pickler):
    """Writes arrays as tensors, and collects the lengths and bytes of their storages."""

    def __init__(self, file, legacy, order, location):
        super().__init__(file, 2)
        self.storages = []
        self.legacy = legacy
        self.order = order
        self.location = location

    def save(self, value, save_persistent_id=True):
        if not isinstance(value, np.ndarray | Tensor):
            return super().save(value, save_persistent_id)
        tensor = value if isinstance(value, Tensor) else Tensor(value)
        if tensor.parameter:
            self.write(b"ctorch._utils\n_rebuild_parameter\n(")
        self.save_tensor(tensor)
        if tensor.parameter:
            self.save_each(True, OrderedDict())
            self.write(b"tR")

    def save_each(self, *values):
        for value in values:
            self.save(value)

    def save_tensor(self, tensor):
        kind = TYPES[tensor.type_name][0]
        data = tensor.data(self.order)
        count = tensor.array.size if kind else len(data)
        self.write(f"ctorch._utils\n_rebuild_tensor_v{2 if kind else 3}\n((".encode())
        self.save("storage")
        self.write(f"ctorch\n{kind}Storage\n".encode() if kind else b"ctorch.storage\nUntypedStorage\n")
        self.save_each(str(len(self.storages)), self.location, count, *[None] * self.legacy)
        self.write(b"tQ")
        shape = tensor.array.shape
        self.save_each(*(tensor.view or (0, shape, np.empty(shape, np.uint8).strides)), False, OrderedDict())
        self.write(b"tR" if kind else f"ctorch\n{tensor.type_name}\ntR".encode())
        self.storages.append((count, data))


def npy_bytes(value):
    file = io.BytesIO()
    np.save(file, value)
    return file.getvalue()


def npz_bytes(arrays, compressed=False):
    file = io.BytesIO()
    (np.savez_compressed if compressed else np.savez)(file, **arrays)
    return file.getvalue()


def python2_bytes(value, protocol=2):
    """A pickle of Python 2 and NumPy 1."""
    file = io.BytesIO()
    _Python2Pickler(file, protocol).dump(value)
    return file.getvalue().replace(b"cnumpy._core.", b"cnumpy.core.")


def torch_bytes(value, legacy=False, byte_order="little", location="cpu"):
    """A file of torch.save, in which each array and each Tensor of a nested value is a tensor."""
    file = io.BytesIO()
    pickler = _TorchPickler(file, legacy, "<" if byte_order == "little" else ">", location)
    pickler.dump(value)
    if legacy:
        start = [pickle.dumps(one, 2) for one in (0x1950A86A20F9469CFC6C, 1001, {"little_endian": True})]
        keys = pickle.dumps([str(key) for key in range(len(pickler.storages))], 2)
        return b"".join([*start, file.getvalue(), keys, *(struct.pack("<q", count) + data for count, data in pickler.storages)])
    members = {"data.pkl": file.getvalue(), "byteorder": byte_order.encode(), "version": b"3\n"}
    members |= {f"data/{key}": data for key, (_, data) in enumerate(pickler.storages)}
    return zip_bytes({f"archive/{name}": data for name, data in members.items()}, zipfile.ZIP_STORED)


def safetensors_bytes(arrays):
    header = {}
    data = b""
    for key, value in arrays.items():
        tensor = value if isinstance(value, Tensor) else Tensor(value)
        start = len(data)
        data += tensor.data()
        header[key] = {"dtype": TYPES[tensor.type_name][1], "shape": tensor.array.shape, "data_offsets": [start, len(data)]}
    text = json.dumps(header).encode()
    return struct.pack("<Q", len(text)) + text + data


def idx_bytes(array):
    """A file of MNIST's format, which lacks float16, uint16, int64 and bool."""
    code = {"uint8": 8, "int8": 9, "int16": 11, "int32": 12, "float32": 13, "float64": 14}[array.dtype.name]
    return struct.pack(f">HBB{array.ndim}I", 0, code, array.ndim, *array.shape) + Tensor(array).data(">")


def cifar_python_bytes(images, labels="labels"):
    """A batch of CIFAR's version for Python, from uint8 [N, H, W, 3]. CIFAR-100 has 'fine_labels'."""
    batch = {
        "batch_label": "training batch 1 of 5",
        labels: [number % 10 for number in range(len(images))],
        "data": images.transpose(0, 3, 1, 2).reshape(len(images), -1),
        "filenames": [f"image_{number}.png" for number in range(len(images))],
    }
    return python2_bytes(batch)


def cifar_binary_bytes(images, label_bytes=1):
    """A batch of CIFAR's binary version, from uint8 [N, 32, 32, 3]. CIFAR-100 has two bytes of labels."""
    planes = images.transpose(0, 3, 1, 2)
    return b"".join(bytes([number % 10] * label_bytes) + image.tobytes() for number, image in enumerate(planes))


def stl10_bytes(images):
    """A file such as train_X.bin, from uint8 [N, 96, 96, 3]."""
    return images.transpose(0, 3, 2, 1).tobytes()


def zip_bytes(members, compression=zipfile.ZIP_DEFLATED):
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w") as archive:
        for name, data in members.items():
            archive.writestr(zipfile.ZipInfo(name), data, compression)
    return file.getvalue()


def tar_bytes(members, mode="w:gz"):
    file = io.BytesIO()
    with tarfile.open(fileobj=file, mode=mode) as archive:
        for name, data in members.items():
            info = tarfile.TarInfo(name)
            info.size = len(data)
            archive.addfile(info, io.BytesIO(data))
    return file.getvalue()


WRITERS = {
    "plain.npy": npy_bytes,
    "fortran.npy": lambda array: npy_bytes(np.asfortranarray(array)),
    "objects.npy": lambda array: npy_bytes({"images": array}),
    "plain.npz": lambda array: npz_bytes({"images": array}),
    "compressed.npz": lambda array: npz_bytes({"images": array}, compressed=True),
    **{f"protocol{n}.pkl": lambda array, n=n: pickle.dumps({"images": array}, n) for n in range(6)},
    **{f"python2_protocol{n}.pkl": lambda array, n=n: python2_bytes({"images": array}, n) for n in range(3)},
    "packed.pkl.gz": lambda array: gzip.compress(python2_bytes(array), mtime=0),
    "zip.pt": torch_bytes,
    "big_endian.pt": lambda array: torch_bytes({"images": array}, byte_order="big", location="cuda:0"),
    "legacy.pth": lambda array: torch_bytes({"images": array}, legacy=True),
    "plain.safetensors": lambda array: safetensors_bytes({"images": array}),
}
"""Name of a file -> its writer, for one array of any shape and of any type in TYPES. Its key is '' or 'images'."""


def opened(path, data=None, member="", most_gb=np.inf):
    """The container in a file, which is first written if there is data."""
    if data is not None:
        path.write_bytes(data)
    return open_container(Place(str(path), member and part_text(MEMBER, member)), most_gb)


def numbers(container, key=""):
    return copied(container.arrays[key].read())
