"""Two servers of Vault with high availability keep their data and their lock at the server."""

import json
import time

import api
import kit
from kit import becomes, expect, step

program = kit.need("vault", "vault (conda-forge)")
service = kit.name + "-vault"
keys = {}


class Vault:
    def __init__(self, name, endpoint):
        self.address, cluster = f"127.0.0.1:{kit.free_port()}", f"127.0.0.1:{kit.free_port()}"
        settings = {
            "storage": {"consul": {"address": endpoint, "path": kit.name + "/", "service": service}},
            "listener": {"tcp": {"address": self.address, "cluster_address": cluster, "tls_disable": True}},
            "api_addr": "http://" + self.address,
            "cluster_addr": "https://" + cluster,
            "disable_mlock": True,
        }
        (kit.folder / f"{name}.json").write_text(json.dumps(settings))
        self.process = kit.start(name, program, "server", f"-config={name}.json")
        becomes(f"{name} answers", lambda: self.ask("GET", "sys/seal-status")["sealed"], True, 60, 0.5)

    def ask(self, method, path, body=None):
        headers = {"X-Vault-Token": keys.get("root_token", "")}
        answer = kit.http(self.address, method, "/v1/" + path, body, headers, seconds=60)
        kit.require(f"{answer.asked} works (it gives {answer.status} {answer.text[:200]})", answer.status < 300)
        return answer.json if answer.body else None

    def unseal(self):
        self.ask("PUT", "sys/unseal", {"key": keys["keys"][0]})

    def is_active(self):
        return kit.http(self.address, "GET", "/v1/sys/health").status == 200

    def secret(self):
        return self.ask("GET", "shop/db")["data"]["password"]


def settle(*vaults):
    """Gives the active one first."""
    becomes("active servers", lambda: sum(each.is_active() for each in vaults), 1, 90, 0.5)
    return sorted(vaults, key=lambda each: not each.is_active())


with step("a server is initialized and unsealed, and becomes active", needed=True):
    active = Vault("one", kit.endpoint)
    keys.update(active.ask("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1}))
    active.unseal()
    settle(active)
with step("a second one stands by, and passes a read on", needed=True):
    standby = Vault("other", kit.second)
    standby.unseal()
    active.ask("POST", "sys/mounts/shop", {"type": "kv"})
    active.ask("PUT", "shop/db", {"password": "one"})
    becomes("the secret", standby.secret, "one", 30, 0.5)
    expect("active", [active.is_active(), standby.is_active()], [True, False])
with step("the catalogue has the active one"):
    port = int(active.address.split(":")[1])
    path = f"health/service/{service}?passing&tag=active"
    becomes("ports", lambda: [each["Service"]["Port"] for each in api.get(path).json], [port], 20)
if kit.kill:
    with step("the leader is killed: never two are active, and one takes a write", needed=True):
        kit.kill_leader()
        for _ in range(30):
            kit.require("at most one is active", not (active.is_active() and standby.is_active()))
            time.sleep(0.5)
        active, standby = settle(active, standby)
        becomes("a write", lambda: active.ask("PUT", "shop/db", {"password": "one"}), None, 30, 0.5)
with step("the active one steps down, and the other takes over", needed=True):
    active.ask("PUT", "sys/step-down")
    becomes("the other is active", standby.is_active, True, 60, 0.5)
    active, standby = standby, active
    active.ask("PUT", "shop/db", {"password": "two"})
with step("the active one is killed, and the other takes over after the TTL and the delay"):
    active.process.kill()
    becomes("the other is active", standby.is_active, True, 90, 0.5)
    expect("the secret", standby.secret(), "two")
