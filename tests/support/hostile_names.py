"""File names that break careless readers. Bytes that are no UTF-8 stand as Python decodes them."""

NAMES = [
    "a copy-0.mp4",
    "cost $5 and $\\frac{1}{2}$.mp4",
    "two\nlines\tand\r\x1b[31m.mp4",
    "=cmd|' C'!A0, \"quoted\".mp4",
    "<script>alert(1)<!--.mp4",
    "{run} & {{model}} 100% #_~^.mp4",
    "\u202egnp.exe\u202c 🎉 fête.mp4",
    "| ![x](y) `code`.mp4",
    "n" * 240 + "-0007.mp4",
]
UNDECODABLE = "caf\udce9.mp4"
FOLDERS = ["out <sks>", "out$1 and $x_$", "{run}", "none", "a\r=1+1", "-n", "出力 *", "n" * 200, "2024", UNDECODABLE]
"""Names of folders that Snakemake, the schema, a table or a figure might take for something else."""
