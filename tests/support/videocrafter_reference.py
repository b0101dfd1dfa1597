"""The forward pass of VideoCrafter's U-Net, written from its description: slow, one place and one frame at a time."""

import torch
from torch.nn import functional

from official_networks import attending, convolved, gated, layered, mapped, normalised, sinusoids


def distance_vectors(table: torch.Tensor, frames: int, length: int) -> torch.Tensor:
    rows = [[table[min(max(key - query, -length), length) + length] for key in range(frames)] for query in range(frames)]
    return torch.stack([torch.stack(row) for row in rows])


def over_time(w, name, places, heads, plan):
    """Attention of one place [T, C] over its frames, with a learned part of keys and values for every distance."""
    query, key, value = (mapped(w, f"{name}.to_{part}", places).chunk(heads, -1) for part in "qkv")
    found = []
    for q, k, v in zip(query, key, value):
        scores = q @ k.T
        if plan["relative"]:
            ahead = distance_vectors(w[f"{name}.relative_position_k.embeddings_table"], len(places), plan["length"])
            scores = scores + (q[:, None] * ahead).sum(-1)
        shares = (scores / q.shape[-1] ** 0.5).softmax(-1)
        out = shares @ v
        if plan["relative"]:
            ahead = distance_vectors(w[f"{name}.relative_position_v.embeddings_table"], len(places), plan["length"])
            out = out + (shares[..., None] * ahead).sum(1)
        found.append(out)
    return mapped(w, f"{name}.to_out.0", torch.cat(found, dim=-1))


def spatial(w, name, video, text, plan):
    block, done = f"{name}.transformer_blocks.0", []
    heads = video.shape[0] // plan["head"]
    for frame in video.unbind(1):
        flat = mapped(w, f"{name}.proj_in", normalised(w, f"{name}.norm", frame[None], plan["groups"], 1e-6)[0].flatten(1).T)
        normed = layered(w, f"{block}.norm1", flat)
        flat = flat + attending(w, f"{block}.attn1", normed, normed, heads)
        flat = flat + attending(w, f"{block}.attn2", layered(w, f"{block}.norm2", flat), text, heads)
        flat = flat + gated(w, f"{block}.ff", layered(w, f"{block}.norm3", flat))
        done.append(mapped(w, f"{name}.proj_out", flat).T.reshape(frame.shape) + frame)
    return torch.stack(done, dim=1)


def temporal(w, name, video, heads, plan):
    block, normed = f"{name}.transformer_blocks.0", normalised(w, f"{name}.norm", video[None], plan["groups"], 1e-6)[0]
    made = video.clone()
    for row in range(video.shape[2]):
        for column in range(video.shape[3]):
            place = mapped(w, f"{name}.proj_in", normed[:, :, row, column].T)
            for number in (1, 2):
                place = place + over_time(w, f"{block}.attn{number}", layered(w, f"{block}.norm{number}", place), heads, plan)
            place = place + gated(w, f"{block}.ff", layered(w, f"{block}.norm3", place))
            made[:, :, row, column] += mapped(w, f"{name}.proj_out", place).T
    return made


def residual(w, name, video, told, plan):
    groups, frames = plan["groups"], video.unbind(1)
    normed = torch.stack([normalised(w, f"{name}.in_layers.0", frame[None], groups)[0] for frame in frames], dim=1)
    hidden = convolved(w, f"{name}.in_layers.2", functional.silu(normed))
    hidden = hidden + mapped(w, f"{name}.emb_layers.1", functional.silu(told))[:, None, None, None]
    normed = torch.stack([normalised(w, f"{name}.out_layers.0", frame[None], groups)[0] for frame in hidden.unbind(1)], dim=1)
    hidden = convolved(w, f"{name}.out_layers.3", functional.silu(normed))
    hidden = hidden + (convolved(w, f"{name}.skip_connection", video) if f"{name}.skip_connection.weight" in w else video)
    if not plan["over_time"]:
        return hidden
    moving = hidden
    for number, place in ((1, 2), (2, 3), (3, 3), (4, 3)):
        own = f"{name}.temopral_conv.conv{number}"
        normed = functional.silu(normalised(w, f"{own}.0", moving[None], groups)[0])
        padded = functional.pad(normed, (0, 0, 0, 0, 1, 1))
        kernel = w[f"{own}.{place}.weight"][..., 0, 0]
        moving = sum(torch.einsum("oc,cthw->othw", kernel[..., tap], padded[:, tap : tap + video.shape[1]]) for tap in range(3))
        moving = moving + w[f"{own}.{place}.bias"][:, None, None, None]
    return hidden + moving


def reference(w, sample, time, fps, text, plan):
    """VideoCrafter's U-Net for one clip [C, T, H, W], from its description."""
    depth, multipliers = plan["depth"], plan["multipliers"]

    def embedded(name, value):
        return mapped(w, f"{name}.2", functional.silu(mapped(w, f"{name}.0", sinusoids(value, plan["width"]))))

    told = embedded("time_embed", time) + (embedded("fps_embedding", fps) if plan["fps"] else 0)

    def step(name, video, attends):
        video = residual(w, f"{name}.0", video, told, plan)
        if not attends:
            return video
        return temporal(w, f"{name}.2", spatial(w, f"{name}.1", video, text, plan), video.shape[0] // plan["head"], plan)

    video = temporal(w, "init_attn.0", convolved(w, "input_blocks.0.0", sample), 8, plan)
    kept, number = [video], 1
    for level in range(len(multipliers)):
        for _ in range(depth):
            video = step(f"input_blocks.{number}", video, 2**level in plan["attended"])
            kept.append(video)
            number += 1
        if level < len(multipliers) - 1:
            video = convolved(w, f"input_blocks.{number}.0.op", video, stride=2)
            kept.append(video)
            number += 1
    video = residual(w, "middle_block.3", step("middle_block", video, True), told, plan)
    number = 0
    for level in reversed(range(len(multipliers))):
        attends = 2**level in plan["attended"]
        for index in range(depth + 1):
            video = step(f"output_blocks.{number}", torch.cat([video, kept.pop()]), attends)
            if level and index == depth:
                doubled = video.repeat_interleave(2, dim=2).repeat_interleave(2, dim=3)
                video = convolved(w, f"output_blocks.{number}.{3 if attends else 1}.conv", doubled)
            number += 1
    normed = torch.stack([normalised(w, "out.0", frame[None], plan["groups"])[0] for frame in video.unbind(1)], dim=1)
    return convolved(w, "out.2", functional.silu(normed))
