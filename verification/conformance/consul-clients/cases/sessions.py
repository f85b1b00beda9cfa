"""Sessions, locks and transactions, request by request."""

import base64
import time

import api
import kit
from api import only, put
from kit import becomes, expect, fields, require, step

root = kit.name + "/"
NOBODY = "00000000-0000-0000-0000-000000000000"


def create(**body):
    session = put("session/create", body or None).json["ID"]
    kit.at_end.append(lambda: put("session/destroy/" + session))
    return session


def lives(session):
    return bool(api.get("session/info/" + session).json)


def acquire(key, session, value="", more=""):
    return put(f"kv/{root}{key}?acquire={session}{more}", value).json


def entry(key):
    return only(api.get("kv/" + root + key))


def op(verb, key, value=None, **more):
    return {"KV": {"Verb": verb, "Key": root + key, "Value": value and base64.b64encode(value).decode(), **more}}


def txn(*ops, status=200):
    return put("txn", list(ops), status=status).json


began = time.monotonic()
short = create(TTL="10s", LockDelay="0s", Behavior="delete")
acquire("short", short)

with step("a session has defaults, and is listed", needed=True):
    one, other = create(), create(Name="other", LockDelay=2, TTL="1m")
    node = api.get("agent/self").json["Config"]["NodeName"]
    found = only(api.get("session/info/" + one))
    fields("the session", found, ID=one, Node=node, LockDelay=15 * 10**9, Behavior="release", TTL="")
    fields("the session", found, NodeChecks=["serfHealth"])
    fields("the renewed one", only(put("session/renew/" + other)), Name="other", LockDelay=2 * 10**9, TTL="1m")
    for path in "session/list", "session/node/" + node:
        require(f"{path} has both", {one, other} <= {each["ID"] for each in api.get(path).json})
with step("what is wrong with a session is named"):
    for body, words in (
        ({"TTL": "1s"}, "Invalid Session TTL"),
        ({"Behavior": "keep"}, "Invalid Behavior"),
        ({"Node": "nowhere"}, "Missing node registration"),
        ({"Checks": ["none"]}, "Missing check 'none'"),
    ):
        require(f"{body} gives {words}", words in put("session/create", body, status=500).text)
    put("session/renew/" + NOBODY, status=404)
    expect("an unknown one", api.get("session/info/" + NOBODY).json, [])
    require("it cannot lock", "invalid session" in put(f"kv/{root}a?acquire={NOBODY}", status=500).text)
with step("one session holds a key, also through a plain write", needed=True):
    expect("the answers", [acquire("a", one, "1", "&flags=7"), acquire("a", other, "2")], [True, False])
    fields("the key", entry("a"), Session=one, LockIndex=1, Flags=7, Value="MQ==")
    expect("again", acquire("a", one, "3"), True)
    fields("the key", entry("a"), LockIndex=1, Value="Mw==")
    expect("a release by the other", put(f"kv/{root}a?release={other}").json, False)
    put(f"kv/{root}b?acquire={one}")
    put(f"kv/{root}b", "4")
    fields("the key", entry("b"), Session=one, Value="NA==")
with step("a release wakes a query, and has no delay"):
    waiting = api.Waiting(f"kv/{root}a").sleeps()
    expect("the release", put(f"kv/{root}a?release={one}").json, True)
    require("nobody holds it", "Session" not in only(waiting.woken()))
    expect("the other", acquire("a", other, "5", "&flags=9"), True)
    fields("the key", entry("a"), Session=other, LockIndex=2)
with step("the end of a session releases its keys, and closes them for its delay"):
    waiting, listing = api.Waiting(f"kv/{root}a").sleeps(), api.Waiting("session/info/" + other).sleeps()
    ended = time.monotonic()
    put("session/destroy/" + other)
    fields("the key", only(waiting.woken()), LockIndex=2, Flags=9, Value="NQ==")
    expect("the session", listing.woken().json, [])
    becomes("the lock", lambda: acquire("a", one), True, 10)
    require("it was closed for 2 s", time.monotonic() - ended >= 2)
with step("a session ends when its check is critical, or gone"):
    for end in "agent/check/fail/service:", "agent/service/deregister/":
        api.register(kit.name, kit.name, 80, Check=api.passing())
        becomes("passing instances", lambda: api.instances(kit.name, "?passing"), [kit.name])
        checked = create(Checks=["serfHealth", "service:" + kit.name], Behavior="delete", LockDelay="0s")
        expect("the lock", acquire("checked", checked), True)
        put(end + kit.name)
        becomes("the session", lambda: lives(checked), False)
        api.get(f"kv/{root}checked", status=404)
        api.ask("PUT", "agent/check/pass/service:" + kit.name, status=(200, 404, 500))
with step("the steps of a transaction see each other, and have one index"):
    done = txn(op("set", "t/1", b"x", Flags=2**64 - 1), op("set", "t/2", b"y"), op("delete", "t/2"), op("get", "t/1"))
    found = [each["KV"] for each in done["Results"]]
    expect("values", [each["Value"] for each in found], [None, None, "eA=="])
    expect("indexes", {each["ModifyIndex"] for each in found}, {entry("t/1")["ModifyIndex"]})
    fields("the key", entry("t/1"), Flags=2**64 - 1)
    expect("the tree", [each["KV"]["Key"] for each in txn(op("get-tree", "t/"))["Results"]], [root + "t/1"])
with step("a transaction with a step that fails changes nothing, and names each failure"):
    failing = op("cas", "t/1", Index=1), op("check-session", "a", Session=NOBODY), op("check-not-exists", "a")
    done = txn(op("delete-tree", "b"), *failing, op("get", "none"), status=409)
    expect("the steps", [each["OpIndex"] for each in done["Errors"]], [1, 2, 3, 4])
    require("the words of Vault", "failed session check" in done["Errors"][1]["What"])
    entry("b")
with step("a transaction locks, compares, unlocks and deletes"):
    index = entry("t/1")["ModifyIndex"]
    txn(op("check-index", "t/1", Index=index), op("lock", "t/3", Session=one), op("delete-cas", "t/1", Index=index))
    txn(op("check-session", "t/3", Session=one), op("unlock", "t/3", Session=one), op("cas", "t/4", Index=0))
    txn(op("delete-tree", "t/"))
    api.get(f"kv/{root}t/?recurse", status=404)
with step("a session that nobody renews ends after twice its TTL"):
    becomes("the session", lambda: lives(short), False, 40)
    require("not before", time.monotonic() - began >= 20)
    api.get(f"kv/{root}short", status=404)
