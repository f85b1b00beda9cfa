"""What all parts of a run share."""

from __future__ import annotations

import argparse
import os
import shutil
import threading
from collections.abc import Callable
from pathlib import Path
from time import monotonic as now

# Limits in seconds. --slow multiplies each of them.
GRACE = 30  # from the order to stop until the kill
PATIENCE = 40  # until an instance is ready
PAUSE_OF_RECREATE = 45  # without a write, where all instances stop and new ones start
PLAY = 190  # from the last start; with the last READING and the last GRACE that is less than four minutes
READING = 10

Verdict = tuple[bool, str, str]  # whether it holds, the claim, and the evidence

# `run` sets these.
options: argparse.Namespace = None
program: str = None
folder: Path = None
began: float = None


class Stuck(Exception):
    """The deployment does not go on until a person steps in."""


class Missing(Exception):
    """A program is not installed."""


def need(program: str, *folders: Path) -> str:
    """Finds a program in the last of the folders that has it, or on the PATH."""
    found = shutil.which(program, path=os.pathsep.join([*map(str, reversed(folders)), os.environ["PATH"]]))
    if not found:
        raise Missing(program)
    return found


def say(text: str) -> None:
    print(f"{now() - began:6.1f} s  {text}\n", end="", flush=True)


def background(work: Callable[..., object]) -> threading.Thread:
    thread = threading.Thread(target=work, daemon=True)
    thread.start()
    return thread
