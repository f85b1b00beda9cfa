"""`consul lock` runs a program at one place at a time, also as a semaphore."""

import time

import kit
from kit import becomes, expect, require, step

program = kit.need("consul", "consul (conda-forge)")
diary = kit.folder / "diary"
diary.touch()


def lock(name, endpoint, prefix, *more):
    """Its program notes when it begins and ends. It runs until a file NAME.end exists."""
    work = (
        f"trap 'echo -{name} >> diary' EXIT; trap exit TERM; echo +{name} >> diary;"
        f" until [ -e {name}.end ]; do sleep 0.1; done"
    )
    # With the usual three retries, it gives the lock up before Consul has a new leader.
    options = f"-http-addr={endpoint}", "-verbose", "-monitor-retry=20", *more
    return kit.start(name, program, "lock", *options, f"{kit.name}/{prefix}", work)


def noted():
    return diary.read_text().split()


def end(name):
    (kit.folder / f"{name}.end").touch()


def waits(name):
    becomes(f"{name} waits", lambda: "Attempting lock acquisition" in kit.log(name), True, 20)
    time.sleep(2)


with step("the first gets the lock, and the second waits", needed=True):
    first = lock("a", kit.endpoint, "job")
    becomes("the diary", noted, ["+a"], 20)
    second = lock("b", kit.second, "job")
    waits("b")
    expect("the diary", noted(), ["+a"])
if kit.kill:
    with step("the leader is killed, and the first keeps the lock", needed=True):
        kit.kill_leader()
        time.sleep(15)
        if second.poll() is not None:  # Consul fails a waiting query when its leader goes, and the command ends.
            lock("b", kit.second, "job")
        expect("the diary", noted(), ["+a"])
with step("the second runs when the first has ended", needed=True):
    end("a")
    becomes("the diary", noted, ["+a", "-a", "+b"], 30)
    expect("the exit code", first.wait(20), 0)
    end("b")
    becomes("the diary", lambda: noted()[-1], "-b")
with step("a semaphore of two lets the third wait"):
    diary.write_text("")
    for name in "c", "d":
        lock(name, kit.endpoint, "pool", "-n=2")
        becomes("the diary", lambda: noted()[-1], "+" + name, 20)
    lock("e", kit.second, "pool", "-n=2")
    waits("e")
    require("the third waits", "+e" not in noted())
    end("c")
    becomes("the diary", noted, ["+c", "+d", "-c", "+e"], 30)
