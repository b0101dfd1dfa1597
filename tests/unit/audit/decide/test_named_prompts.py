"""The samples of one prompt count as one prompt, where their names tell it."""

import json

import pandas as pd
import pytest

from vidmem._audit.decide.prompts import has_unknown_prompts, with_named_prompts
from vidmem._inputs.listing.trainers.possible_steps import possible_steps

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
        ("t2v-A14B_1280*720_1_{}_20260101_08{}026.mp4", ["A_lion_walks_through_grass", "Two_cats"], 2),
        ("t2v-A14B_1280*720_1_{}_20260101_08{}026.mp4", ["A_lion_walks_through_grass", "A_1950s_car_on_route_66"], 2),
        ("2026-01-01-08:1{1}:26_seed41{1}7_{0}.mp4", SENTENCES, 2),
        ("seed{1}_1280x720_{0}_cfg7.5.png", ["red fox, winter", "old tram, rain"], 2),
        ("t2v-A14B_1280*720_1_{}_20260101_08{}026.mp4", ["A_lion_walks_through_grass"], 5),
        ("my_big_wan_run_480p_{}_seed{}_v2.mp4", ["euler", "unipc"], 10),
        ("{}0000{}.png", [""], 5),
        ("{}-{}.mp4", ["sample"], 5),
        ("{}_{}.png", ["ddim", "ddpm"], 10),
        ("{}_0000{}_.png", ["wan_lora_v2", "samples_with_ema", "model_a"], 15),
        ("{}/{}.png", ["my samples", "base model", "tuned model", "lora on faces", "dit_p2_s256"], 25),
    ],
)
def test_the_number_of_prompts(form, texts, n_prompts):
    files = [form.format(text, number) for text in texts for number in range(5)]
    clips = pd.DataFrame({"provenance": [json.dumps({"kind": "files", "file": file}) for file in files]})
    clips = clips.assign(prompt_id=[f"f-{file}" for file in files], caption="", reason_code="")
    assert with_named_prompts(clips)["prompt_id"].nunique() == n_prompts
    assert with_named_prompts(clips.assign(caption=files))["prompt_id"].equals(clips["prompt_id"])


def test_the_number_of_a_sample_is_no_possible_step():
    assert possible_steps([f"{text}-{number}.mp4" for text in SENTENCES for number in range(5)]) is None


@pytest.mark.parametrize(
    ("form", "caption", "is_unknown"), [("sample_{}", "", True), ("a red car-{}", "", False), ("sample_{}", "a car", False)]
)
def test_it_is_known_whether_anything_tells_the_prompts(form, caption, is_unknown):
    files = [f"{form.format(number)}.png" for number in range(3)]
    clips = pd.DataFrame({"provenance": [json.dumps({"kind": "files", "file": file}) for file in files]})
    clips = clips.assign(prompt_id=[f"f-{file}" for file in files], caption=caption, reason_code="", status="ok")
    assert has_unknown_prompts(with_named_prompts(clips)) == is_unknown
