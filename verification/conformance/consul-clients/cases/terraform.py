"""Terraform keeps its state at the server, and locks it. It uses no provider but the built-in one."""

import json
import time

import api
import kit
from kit import becomes, expect, require, step

program = kit.need("terraform", "terraform (conda-forge)")
path = kit.name + "/state"
began, may_end = kit.folder / "began", kit.folder / "may-end"


def project(name, endpoint):
    """Gives the first words of a command in a folder of its own."""
    folder = kit.folder / name
    folder.mkdir()
    wait = f"touch {began}; until [ -e {may_end} ]; do sleep 0.1; done"
    work = {"triggers_replace": "${var.word}", "provisioner": {"local-exec": {"command": wait}}}
    described = {
        "terraform": {"backend": {"consul": {"address": endpoint, "scheme": "http", "path": path, "lock": True}}},
        "variable": {"word": {}, "size": {"default": 0}},
        "resource": {"terraform_data": {"work": work}},
        "output": {
            "word": {"value": "${var.word}"},
            "filler": {"value": '${[for i in range(var.size) : format("%01000d", i)]}', "sensitive": True},
        },
    }
    (folder / "main.tf.json").write_text(json.dumps(described))
    kit.call(program, f"-chdir={folder}", "init", "-input=false", seconds=60)
    return program, f"-chdir={folder}"


def apply(word):
    return "apply", "-auto-approve", "-no-color", "-input=false", f"-var=word={word}"


def is_locked():
    return any("Session" in entry for entry in api.get(f"kv/{path}/?recurse", status=200).json)


with step("two projects share a state", needed=True):
    one, other = project("one", kit.endpoint), project("other", kit.second)
with step("an apply holds the lock, and another one is refused", needed=True):
    running = kit.start("apply", *one, *apply("first"))
    becomes("the apply has begun", began.exists, True, 60)
    expect("the lock", is_locked(), True)
    require("it says so", "state lock" in kit.call(*other, *apply("second"), code=1, seconds=60))
if kit.kill:
    with step("the leader is killed, and the lock stays", needed=True):
        kit.kill_leader()
        time.sleep(15)
        require("it says so", "state lock" in kit.call(*other, *apply("second"), code=1, seconds=60))
with step("the apply saves its state, and the other project reads it", needed=True):
    may_end.touch()
    expect("the exit code", running.wait(60), 0)
    expect("the output", kit.call(*other, "output", "-raw", "word", seconds=60), "first")
with step("the other one gets the lock, and saves a state of more than one value"):
    kit.call(*other, *apply("second"), "-var=size=700", "-lock-timeout=30s", seconds=60)
    expect("the output", kit.call(*one, "output", "-raw", "word", seconds=60), "second")
    require("the state has parts", "chunks" in json.loads(api.value(path)))
