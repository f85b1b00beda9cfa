"""kazoo under the commands of ZooKeeperUser. The argument is the list of servers."""

import socket
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, KazooException
from kazoo.handlers.threading import KazooTimeoutError

SECONDS = 5


def answer(client: KazooClient, command: str, *words: str) -> list[object]:
    if command == "create":
        client.create_async(words[0], b"0").get(timeout=SECONDS)
        return []
    if command == "sync":
        client.sync_async("/").get(timeout=SECONDS)
        return []
    if command == "get":
        data, stat = client.get_async(words[0]).get(timeout=SECONDS)
        return [stat.mzxid, stat.version, data.decode()]
    if command == "drop":
        # kazoo has no public way to lose its connection.
        connected = client._connection._socket
        if connected is not None:
            connected.shutdown(socket.SHUT_RDWR)
        return []
    sent = [
        client.set_async(path, value.encode(), int(version))
        for path, value, version in zip(words[::3], words[1::3], words[2::3])
    ]
    zxids: list[object] = []
    for each in sent:
        try:
            zxids.append(each.get(timeout=SECONDS).mzxid)
        except BadVersionError:
            zxids.append(0)
    return zxids


def main() -> None:
    retry = {"max_tries": -1, "max_delay": 0.5}
    client = KazooClient(sys.argv[1], timeout=4, randomize_hosts=False, connection_retry=retry)
    client.start(timeout=60)
    for line in sys.stdin:
        try:
            print("ok", *answer(client, *line.split()), flush=True)
        except (KazooException, KazooTimeoutError, OSError) as failure:
            print(line.strip(), repr(failure), file=sys.stderr, flush=True)
            print("failed", flush=True)


main()
