"""The three kinds of arbiters. Servers run in the network namespace of the run."""

from __future__ import annotations

import json
import os
import pwd
import signal
import subprocess
from pathlib import Path
from time import sleep
from typing import Any

import kit
from instances import SHARED_FOLDER, Platform
from network import ARBITER


class Folder:
    """A volume that all instances mount."""

    url = SHARED_FOLDER

    def __init__(self, platform: Platform) -> None:
        self.volume, self.away = platform.volume, kit.folder / "volume-away"

    def start(self) -> None:
        if self.away.exists():
            self.volume.unlink()
            self.away.rename(self.volume)

    def stop(self) -> None:
        """Every call fails, as the volume is a plain file."""
        self.volume.rename(self.away)
        self.volume.touch()

    def close(self) -> None:
        """A folder has no process."""


class Server:
    url: str
    command: list[str]
    probes: list[list[str]]  # succeed in turn once the server works
    stop_signal: int
    owner: dict[str, Any] = {}

    def __init__(self, platform: Platform) -> None:
        self.platform, self.folder = platform, kit.folder / "arbiter"
        self.process: subprocess.Popen[bytes] | None = None
        self.folder.mkdir()

    def start(self) -> None:
        with open(kit.folder / "arbiter.log", "a") as log:
            self.process = subprocess.Popen(self.command, cwd=self.folder, stdout=log, stderr=log, **self.owner)
        for probe in self.probes:
            self.platform.wait(lambda: self.answers(probe), lambda: "the arbiter does not answer: see arbiter.log")

    def answers(self, probe: list[str]) -> bool:
        if subprocess.run(probe, capture_output=True).returncode == 0:
            return True
        sleep(0.5)
        return False

    def stop(self) -> None:
        self.process.send_signal(self.stop_signal)
        self.process.wait()

    def close(self) -> None:
        if self.process:
            self.stop()


class Postgres(Server):
    url = f"jdbc:postgresql://{ARBITER}:5432/postgres?user=shop"
    stop_signal = signal.SIGQUIT  # like a crash, but it ends the server's children

    def __init__(self, platform: Platform) -> None:
        super().__init__(platform)
        programs = Path(kit.need("initdb", *sorted(Path("/usr/lib/postgresql").glob("*/bin")))).resolve().parent
        user = pwd.getpwnam("postgres")  # PostgreSQL does not run as root
        self.owner = {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
        kit.folder.chmod(0o711)
        os.chown(self.folder, user.pw_uid, user.pw_gid)
        create = [str(programs / "initdb"), "-D", "data", "-U", "shop", "--auth=trust", "--no-sync"]
        subprocess.run(create, cwd=self.folder, stdout=subprocess.DEVNULL, check=True, **self.owner)
        self.command = [str(programs / "postgres"), "-D", "data", "-h", ARBITER, "-k", "", "-F"]
        (self.folder / "data" / "pg_hba.conf").write_text("host all all 127.0.0.0/8 trust\n")
        self.probes = [[str(programs / "pg_isready"), "-h", ARBITER, "-p", "5432"]]


class Seaweed(Server):
    url = f"s3://backups/shop?region=us-east-1&endpoint=http://{ARBITER}:8333"
    stop_signal = signal.SIGKILL

    def __init__(self, platform: Platform) -> None:
        super().__init__(platform)
        key, secret = "shop", "only-for-this-run"
        platform.environment.update(
            AWS_ACCESS_KEY_ID=key,
            AWS_SECRET_ACCESS_KEY=secret,
            AWS_REGION="us-east-1",
            AWS_EC2_METADATA_DISABLED="true",
        )
        platform.environment.pop("AWS_SESSION_TOKEN", None)
        user = {"name": key, "actions": ["Admin"], "credentials": [{"accessKey": key, "secretKey": secret}]}
        (self.folder / "users.json").write_text(json.dumps({"identities": [user]}))
        self.command = ["env", "AWS_EC2_METADATA_DISABLED=true", kit.need("weed"), "server", f"-dir={self.folder}"]
        self.command += [f"-ip={ARBITER}", "-master.telemetry=false", "-master.peers=none"]
        self.command += ["-master.volumeSizeLimitMB=256", "-volume.max=32", "-volume.minFreeSpace=0"]
        self.command += [f"-filer.localSocket={self.folder}/filer.sock", f"-s3.localSocket={self.folder}/s3.sock"]
        # Its parts meet at sockets in /tmp that are named after these ports, whatever the network namespace.
        for place, part in enumerate(["master", "volume", "filer", "s3"]):
            self.command += [f"-{part}.port.grpc={20000 + os.getpid() % 3000 * 4 + place}"]
        self.command += ["-s3", "-s3.port.iceberg=0", f"-s3.config={self.folder}/users.json"]
        curl = [kit.need("curl"), "--fail", "--noproxy", "*", "--max-time", "10", "--user", f"{key}:{secret}"]
        curl += ["--aws-sigv4", "aws:amz:us-east-1:s3", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-X", "PUT"]
        bucket = f"http://{ARBITER}:8333/backups"
        self.probes = [[*curl, bucket], [*curl, "--data-binary", "up", f"{bucket}/probe"]]

    def start(self) -> None:
        super().start()
        del self.probes[:-1]  # the bucket stays


KINDS: dict[str, type[Folder] | type[Server]] = {"folder": Folder, "postgresql": Postgres, "seaweedfs": Seaweed}
