"""python3-etcd3 under the commands of EtcdClient. The arguments are endpoints; it takes the next after an error."""

import itertools
import sys
import threading

import etcd3

SECONDS = 2
printing = threading.Lock()


def say(*words):
    with printing:
        print(*words, flush=True)


def clients():
    for endpoint in itertools.cycle(sys.argv[1:]):
        host, port = endpoint.split(":")
        client = etcd3.client(host, int(port), timeout=SECONDS)
        yield client
        client.close()


def entry(kv):
    return kv.key.decode(), kv.value.decode() or "-", kv.create_revision, kv.mod_revision, kv.version


def transact(client, compare, success):
    """The client's own method leaves out the header."""
    request = etcd3.etcdrpc.TxnRequest(
        compare=[each.build_message() for each in compare], success=client._ops_to_requests(success)
    )
    return client.kvstub.Txn(request, SECONDS)


def answer(client, command, key, *more):
    step = client.transactions
    if command == "put":
        return [client.put(key, more[0]).header.revision]
    if command == "get":
        found = client.get_response(key)
        return [found.header.revision, *(word for kv in found.kvs for word in entry(kv))]
    if command == "cas":
        done = transact(client, [step.mod(key) == int(more[0])], [step.put(key, more[1])])
        return [done.header.revision, str(done.succeeded).lower()]
    done = transact(client, [], [step.delete(key), step.put(more[0], more[1])])
    return [done.header.revision, done.responses[0].response_delete_range.deleted]


def watch(client, number, prefix, revision):
    def told(response):
        if isinstance(response, Exception):
            say("unwatched", number)
        else:
            say("events", number, *(word for event in response.events for word in entry(event._event.kv)))

    try:
        client.add_watch_prefix_callback(prefix, told, start_revision=int(revision))
    except Exception as reason:
        told(reason)


asking, watching = clients(), clients()
current = next(asking)
for line in sys.stdin:
    words = line.split()
    if words[0] == "watch":
        watch(next(watching), *words[1:])
        continue
    try:
        say("ok", *answer(current, *words))
    except Exception as reason:
        say("failed", *repr(reason).split())
        current = next(asking)
