"""The file paper/paper.tex, which shows the tables and figures of both papers.

It names only what the configuration makes, because the folder may still have files of an earlier one. A target may make only
a part of that, so LaTeX leaves out the files that the folder lacks.
"""

from __future__ import annotations

from collections.abc import Collection

HEAD = r"""% Compile this file in its folder: pdflatex paper
% For two columns, replace the option in the next line with twocolumn.
\documentclass[onecolumn]{article}
\usepackage{booktabs,graphicx} % the tables and figures need no others
\usepackage[textwidth=6.75in,textheight=9.25in,columnsep=0.25in,centering]{geometry}

% This document has little text, so floats may fill its pages, from the top.
\setcounter{topnumber}{9}
\setcounter{dbltopnumber}{9}
\setcounter{totalnumber}{9}
\renewcommand{\topfraction}{1}
\renewcommand{\dbltopfraction}{1}
\renewcommand{\textfraction}{0}
\makeatletter
\setlength{\@fptop}{0pt}
\setlength{\@dblfptop}{0pt}
\setlength{\@fpsep}{4ex}
\setlength{\@dblfpsep}{4ex}
\makeatother
\raggedbottom
\sloppy

% \exhibit{number}{file} is \input{file} with the number that the paper gives it, if this run has that file.
\newcommand{\exhibit}[2]{\def\thetable{#1}\def\thefigure{#1}\InputIfFileExists{./#2.tex}{}{}\par}
\newcommand{\notes}[2]{\IfFileExists{./#2_notes.tex}{\medskip\noindent\textbf{#1.} \input{./#2_notes.tex}\par}{}}
\newcommand{\invmm}{\renewcommand{\tablename}{InvMM Table}\renewcommand{\figurename}{InvMM Figure}}

\begin{document}
"""
VIDEO_PAPER = r"""
\IfFileExists{./table1.tex}{{
  \section*{Memorization in video models}
  These tables and figures follow Chen et al.\ (arXiv 2410.21669), and are numbered as in that paper.
  Their values are those of this run.
  By the paper's definition, a sample is memorized if its score against one training item is above a fixed threshold.
  The audit's own memorization rate is stricter, so it is another number.
  The last pages have the baselines and the notes.

  \exhibit{1}{table1}
  \exhibit{2}{table2}
  \exhibit{3}{table3}
  \exhibit{1}{figure1}
  \exhibit{2}{figure2}
  \exhibit{3}{figure3}
  \exhibit{4}{figure4}
  \exhibit{5}{figure5}
  \exhibit{A1}{figure_pans} % its number in the paper is not known
  \clearpage
}}{}
"""
VIDEO_NOTES = r"""
\notes{Notes on Table 1}{table1}
\exhibit{B1}{table1_baselines}
\notes{Notes on Table 2}{table2}
\exhibit{B2}{table2_baselines}
\notes{Notes on Table 3}{table3}
\exhibit{B3}{table3_baselines}
\notes{Figure 1}{figure1}
\notes{Figure 2}{figure2}
\notes{Figure 3}{figure3}
\notes{Figure 4}{figure4}
\notes{Figure 5}{figure5}
\notes{Figure A1}{figure_pans}
"""
INVMM_PAPER = r"""
\IfFileExists{./invmm_detection.tex}{{
  \invmm
  \section*{Inversion (InvMM)}
  These experiments follow Ma et al.\ (arXiv 2405.05846), and are numbered as in that paper.
  Their values are those of this run.

  \exhibit{1}{invmm_detection}
}}{}
"""
INVMM_NOTES = r"""
\invmm
\notes{Notes on InvMM Table 1}{invmm_detection}
\exhibit{B1}{invmm_detection_baselines}
"""
ABLATION = r"""{
  \invmm
  \exhibit{3}{invmm_weight_figure}
  \exhibit{A1}{invmm_weight} % the numbers of that figure
}
"""
ABLATION_NOTES = r"""\notes{Notes on InvMM Figure 3 and Table A1}{invmm_weight}
\exhibit{B2}{invmm_weight_baselines}
"""
APPENDIX = r"""
\onecolumn % as is usual for an appendix
\section*{Baselines and notes}
\suppressfloats[t]
"""
END = r"""
\end{document}
"""
PARTS = {
    "table1.csv": (VIDEO_PAPER, VIDEO_NOTES),
    "invmm_detection.csv": (INVMM_PAPER, INVMM_NOTES),
    "invmm_weight.csv": (ABLATION, ABLATION_NOTES),
}
"""The first file of a part of the document -> its tables and figures, and its baselines and notes."""


def document_of(files: Collection[str]) -> str:
    """The text of paper.tex. `files` has the names of what an audit makes in the folder `paper`, as in the catalogue."""
    parts = [part for file, part in PARTS.items() if file in files]
    return "".join([HEAD, *(exhibits for exhibits, _ in parts), APPENDIX, *(notes for _, notes in parts), END])
