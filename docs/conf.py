"""The site of the documentation: `sphinx-build -W -b html docs site`. The Markdown pages read as well without it."""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "workflow_scripts"))

project = "vidmem"
extensions = ["myst_parser", "sphinx.ext.autodoc", "sphinx.ext.napoleon"]
html_theme = "furo"
html_title = "vidmem"
html_static_path = ["_static"]
html_css_files = ["tables.css"]
exclude_patterns = ["generate", "pictures"]

myst_enable_extensions = ["dollarmath"]
myst_heading_anchors = 4  # so that links may name a heading, as on a repository page

autodoc_typehints = "description"
autodoc_member_order = "bysource"
autodoc_preserve_defaults = True
napoleon_use_ivar, napoleon_use_rtype = True, False
