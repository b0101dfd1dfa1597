"""The samples of one prompt count as one prompt, where their names tell it."""

import json

import pandas as pd
import pytest

from vidmem._datasets.trainers.possible_steps import possible_steps
from vidmem._decide.prompts import with_named_prompts

SENTENCES = ["a lion in the grass, at noon", "a rabbit"]


@pytest.mark.parametrize(
    ("form", "texts", "n_prompts"),
    [
        ("{}-{}.mp4", SENTENCES, 2),
        ("{}-{}.mp4", [*SENTENCES, "alley", "sample"], 3 + 5),
        ("{}_seed4{}.mp4", ["A_red_car", "The_old_house"], 2),
        ("{}/{}.mp4", SENTENCES, 2),
        ("{1}-{0}.gif", SENTENCES, 2),
        ("seed_{1}/{0}.png", SENTENCES, 2),
        ("{}.npy#{}", SENTENCES, 2),
        ("{}-{}.mp4", ["ein roter Wagen", "zwei alte Häuser"], 2),
        ("prompt{}_seed{}.png", [0, 1], 2),
        ("cat_000{1}50_0{0}_20260101120000.png", [0, 1], 2),
        ("{}-{}.mp4", ["sample"], 5),
        ("{}_{}.png", ["ddim", "ddpm"], 10),
        ("{}_0000{}_.png", ["wan_lora_v2", "samples_with_ema", "model_a"], 15),
        ("{}/{}.png", ["my samples", "base model", "tuned model", "lora on faces", "dit_p2_s256"], 25),
    ],
)
def test_the_number_of_prompts(form, texts, n_prompts):
    files = [form.format(text, number) for text in texts for number in range(5)]
    clips = pd.DataFrame({"provenance": [json.dumps({"kind": "files", "file": file}) for file in files]})
    clips = clips.assign(prompt_id=[f"f-{file}" for file in files], caption="", reason="")
    assert with_named_prompts(clips)["prompt_id"].nunique() == n_prompts
    assert with_named_prompts(clips.assign(caption=files))["prompt_id"].equals(clips["prompt_id"])


def test_the_number_of_a_sample_is_no_possible_step():
    assert possible_steps([f"{text}-{number}.mp4" for text in SENTENCES for number in range(5)]) is None
