"""A pretended GPU that enforces CUDA's rules on mixing devices. Numbers stay on the CPU, in marked storages."""

import torch
from torch.jit._serialization import load
from torch.overrides import TorchFunctionMode

CUDA = torch.device("cuda", 0)
UNCHECKED = {"__set__", "_parse_to", "device", "copy_", "_has_compatible_shallow_copy_type", "expand_as", "view_as"}
"""What CUDA allows across devices."""


def tensors(*values):
    """All tensors in nested tuples, lists and dictionaries."""
    found = []
    for one in values:
        if isinstance(one, torch.Tensor):
            found.append(one)
        elif isinstance(one, (tuple, list, dict)) and one:
            found += tensors(*(one.values() if isinstance(one, dict) else one))
    return found


def is_there(tensor):
    return getattr(tensor.untyped_storage(), "on_gpu", False)


def put_there(tensor):
    if not tensor.is_meta:
        tensor.untyped_storage().on_gpu = True
    return tensor


def names_gpu(device):
    return isinstance(device, int) or torch.device(device).type == "cuda"


def moved(name, tensor, given, named):
    if name in ("cpu", "cuda"):
        device, dtype = name, None
    elif given and isinstance(given[0], torch.Tensor):
        device, dtype = CUDA if is_there(given[0]) else given[0].device, given[0].dtype
    else:
        device, dtype = torch._C._nn._parse_to(*given, **{key: value for key, value in named.items() if key != "copy"})[:2]
    there = is_there(tensor) if device is None else names_gpu(device)
    result = tensor.to(device="cpu" if there else device, dtype=dtype, copy=there != is_there(tensor))
    return put_there(result) if there else result


def checked_place(name, given, named):
    """Whether the result of a call lies on the GPU. It raises what CUDA would."""
    own = tensors(given, named)
    there = any(map(is_there, own))
    if there and name in ("numpy", "__array__"):
        raise TypeError("can't convert cuda:0 device type tensor to numpy")
    if name in ("__getitem__", "__setitem__"):
        if not is_there(given[0]) and any(is_there(index) and index.ndim for index in tensors(given[1])):
            raise RuntimeError("indices should be on the cpu, as the indexed tensor is")
        return is_there(given[0])
    if there and any(one.ndim and not is_there(one) for one in own):
        raise RuntimeError(f"{name}: expected all tensors on one device, but found cuda:0 and another")
    return there


class FakeCuda(TorchFunctionMode):
    """Inside this context the device 'cuda' exists. Generators are those of the CPU, unless PlacedGenerator makes them."""

    def __torch_function__(self, func, types, args=(), kwargs=None):
        named, name = dict(kwargs or {}), getattr(func, "__name__", "")
        if name == "__get__":
            return CUDA if func.__self__ is torch.Tensor.device and is_there(args[0]) else func(*args, **named)
        if name in UNCHECKED:
            return func(*args, **named)
        if name in ("to", "cpu", "cuda", "type_as"):
            return moved(name, args[0], args[1:], named)
        there = before = checked_place(name, args, named)
        if named.get("device") is not None and (there := names_gpu(named["device"])):
            named["device"] = "cpu"
        if there and named.get("generator") is not None and named["generator"].device != CUDA:
            raise RuntimeError(f"{name}: expected a generator of cuda, but found one of the cpu")
        result = func(*args, **named)
        result = result.clone() if there != before and name in ("as_tensor", "asarray") else result
        if there and (made := tensors(result)):
            shared = {id(one.untyped_storage()) for one in tensors(args, named)}
            for one in made:
                if id(one.untyped_storage()) not in shared:
                    put_there(one)
        return result


class PlacedGenerator(torch.Generator):
    """Replaces torch.Generator. It draws the numbers of the CPU, but states the device that it was made for."""

    def __new__(cls, device="cpu"):
        return super().__new__(cls)

    def __init__(self, device="cpu"):
        self.place = CUDA if names_gpu(device) else torch.device("cpu")

    @property
    def device(self):
        return self.place


class PlacedScript(torch.nn.Module):
    """Replaces the loading of a TorchScript file. Its operations bypass FakeCuda, so only its input and output are placed."""

    def __init__(self, path, map_location="cpu"):
        super().__init__()
        self.network = load(path, map_location="cpu")
        self.register_buffer("place", torch.zeros(1, device=map_location))

    def forward(self, values):
        checked_place("forward", (values, self.place), {})
        return self.network(values.cpu()).to(self.place.device)
