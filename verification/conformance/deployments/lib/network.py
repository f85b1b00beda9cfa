"""The network namespace of a run. Faults need `nft`."""

from __future__ import annotations

import ctypes
import subprocess
from collections.abc import Iterable

import kit

CLONE_NEWNET = 0x40000000
ARBITER = "127.0.1.1"


def enter() -> bool:
    """Leaves the machine's network. Returns whether that is allowed."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNET):
        return False
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    return True


def group_of(address: str) -> int:
    """All connections come from 127.0.0.1, so the group of a process tells whose they are."""
    return 20_000 + int(address.rpartition(".")[2])


def nft(*commands: str) -> None:
    subprocess.run([kit.need("nft"), "; ".join(commands)], check=True)


def prepare_faults() -> None:
    nft(
        "add table ip platform",
        "add chain ip platform gone { type filter hook input priority 0; }",
        "add chain ip platform cut { type filter hook input priority 0; }",
        "add chain ip platform sent { type filter hook output priority 0; }",
    )


def track(address: str) -> None:
    """Marks the connections that this instance opens, so that they can be cut."""
    nft(f"add rule ip platform sent meta skgid {group_of(address)} ct state new ct mark set {group_of(address)}")


def silence(address: str) -> None:
    nft(f"add rule ip platform gone ip daddr {address} drop", f"add rule ip platform gone ip saddr {address} drop")


def cut(addresses: Iterable[str], but_for: Iterable[str] = ()) -> None:
    """Drops all packets between these instances and the rest. Clients still reach both sides."""
    inside = list(addresses)
    marks = ", ".join(str(group_of(each)) for each in inside)
    rule = "add rule ip platform cut ct mark"
    nft(
        f"{rule} {{ {marks} }} ct original ip daddr != {{ {', '.join([*inside, *but_for])} }} drop",
        f"{rule} != {{ 0, {marks} }} ct original ip daddr {{ {', '.join(inside)} }} drop",
    )


def cut_from_arbiter(address: str) -> None:
    nft(f"add rule ip platform cut ct mark {group_of(address)} ct original ip daddr {ARBITER} drop")


def heal() -> None:
    nft("flush chain ip platform cut")
