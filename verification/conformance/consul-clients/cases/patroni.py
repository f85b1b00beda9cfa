"""Patroni keeps two PostgreSQL servers, with the server as its store."""

import json
import time

import kit
from kit import becomes, expect, step
from postgres import Member, follows, leads, scope

north = Member("north", {"consul": {"host": kit.endpoint}, "namespace": f"/{kit.name}/"})
south = Member("south", {"consul": {"host": kit.second}, "namespace": f"/{kit.name}/"})
with step("a member starts and leads", needed=True):
    north.start()
    becomes("north leads", leads(north), True, 80, 0.5)
with step("a second member follows it, and gets what is written", needed=True):
    south.start()
    becomes("south follows", follows(south), True, 80, 0.5)
    north.query("create table note (text text); insert into note values ('one')")
    becomes("the row at the south", lambda: south.query("select text from note"), "one", 20, 0.5)
    members = json.loads(north.control("list", "-f", "json"))
    expect("members", [(each["Member"], each["Role"]) for each in members], [("north", "Leader"), ("south", "Replica")])
if kit.kill:
    with step("the store's leader is killed: the south stays a replica, and the north leads", needed=True):
        kit.kill_leader()
        for _ in range(25):
            expect("south is a replica", south.query("select pg_is_in_recovery()"), "t")
            time.sleep(1)
        becomes("north leads", leads(north), True, 20, 0.5)
with step("a switchover passes the lead on", needed=True):
    north.control("switchover", scope, "--master", "north", "--candidate", "south", "--force", seconds=60)
    becomes("south leads", leads(south), True, 40, 0.5)
    becomes("north follows", follows(north), True, 60, 0.5)
    south.query("insert into note values ('two')")
    becomes("the rows at the north", lambda: north.query("select count(*) from note"), "2", 20, 0.5)
with step("the leading member is killed: the other takes over when the session has ended"):
    south.kill()
    becomes("north leads", leads(north), True, 60, 0.5)
    becomes("a write", lambda: north.query("insert into note values ('three')"), "INSERT 0 1", 20, 0.5)
