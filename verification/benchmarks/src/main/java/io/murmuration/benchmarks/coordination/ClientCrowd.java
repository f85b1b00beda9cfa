package io.murmuration.benchmarks.coordination;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.client.ClientEffects;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.consensus.transport.SocketSettings;
import io.murmuration.consensus.transport.SocketTransport;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.internal.Daemons;
import io.murmuration.security.key.Keys;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Many clients in one process. Each has its own connections, a session, and a watch of the key that
 * it writes every five seconds. The process answers one command for each line of its input.
 */
public final class ClientCrowd {

    private static final long SECOND = 1_000_000_000;
    private static final long TICK_NANOS = SECOND / 20;
    private static final long WRITE_NANOS = 5 * SECOND;
    private static final long PATIENCE_NANOS = 40 * SECOND;
    private static final int ADDED_PER_TICK = 12;
    private static final long STORE = GroupId.of("store");

    private final EventLoop loop = EventLoop.start(Daemons.named("clients"), 0);
    private final List<Client> clients = new ArrayList<>();
    private final String name;
    private final int count;
    private final long ttlMillis;
    private final List<String> addresses;
    private final SocketSettings settings;

    /** When each client needs a tick. As in a service, one that has nothing to do gets none. */
    private final long[] tickNanos;

    private int round = 1;
    private boolean writing = true;
    private int leader;

    private ClientCrowd(String name, int count, long ttlMillis, List<String> addresses, SocketSettings settings) {
        this.ttlMillis = ttlMillis;
        this.settings = settings;
        this.name = name;
        this.count = count;
        this.addresses = addresses;
        tickNanos = new long[count];
    }

    /**
     * Takes a name, the number of clients, a key file or nothing, a TTL in ms, and the addresses.
     */
    public static void main(String[] arguments) throws IOException {
        SocketSettings settings = SocketSettings.loopback("default", "client").toAnyCluster();
        if (!arguments[2].isEmpty()) {
            LiveKeys keys = LiveKeys.of(Keys.parse(Files.readString(Path.of(arguments[2]))));
            settings = settings.encryptedBy(new SocketSettings.Encryption(keys, false));
        }
        List<String> addresses = List.of(arguments).subList(4, arguments.length);
        ClientCrowd crowd = new ClientCrowd(
                arguments[0], Integer.parseInt(arguments[1]), Long.parseLong(arguments[3]), addresses, settings);
        crowd.loop.execute(crowd::tick);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            System.out.println(command + " " + crowd.answer(command));
        }
    }

    private String answer(String command) {
        return switch (command) {
            case "write" -> {
                int wanted = ask(() -> {
                    Arrays.fill(tickNanos, System.nanoTime());
                    return ++round;
                });
                yield Long.toString(lacking(client -> client.writtenRound >= wanted));
            }
            case "leader" -> Integer.toString(ask(() -> leader));
            case "end" -> {
                loop.execute(() -> writing = false);
                long missed = lacking(each -> each.write == 0 && each.version >= each.written && !each.hasGap);
                yield missed + " "
                        + ask(() -> clients.stream().filter(each -> each.isLost).count());
            }
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
    }

    /** Waits until all clients are done, or none has got further for long. Returns the others. */
    private long lacking(Predicate<Client> isDone) {
        long lacking = count;
        for (long movedNanos = System.nanoTime(); lacking > 0 && System.nanoTime() - movedNanos < PATIENCE_NANOS; ) {
            LockSupport.parkNanos(TICK_NANOS);
            long now = count - ask(() -> clients.stream().filter(isDone).count());
            movedNanos = now < lacking ? System.nanoTime() : movedNanos;
            lacking = now;
        }
        return lacking;
    }

    private <T> T ask(Supplier<T> question) {
        return CompletableFuture.supplyAsync(question, loop).join();
    }

    private void tick() {
        loop.schedule(TICK_NANOS, this::tick);
        for (int i = 0; i < ADDED_PER_TICK && clients.size() < count; i++) {
            tickNanos[clients.size()] = System.nanoTime();
            clients.add(new Client(clients.size()));
        }
        long now = System.nanoTime();
        for (int i = 0; i < clients.size(); i++) {
            if (now - tickNanos[i] >= 0) {
                tickNanos[i] = now + clients.get(i).tick(System.nanoTime());
            }
        }
    }

    private final class Client implements ClientEffects, Transport.Receiver {

        private final int number;
        private final Bytes key;
        private final Transport transport;
        private final ClientCore core;
        private final long session;
        private final long watch;
        private boolean isOpen;
        private boolean isLost;
        private boolean isWatching;
        private boolean hasGap;
        private long version;
        private long delivered;
        private long written;
        private long write; // the call that is under way; 0 if none
        private int begunRound;
        private int writtenRound;
        private long dueNanos;

        Client(int number) {
            this.number = number;
            long now = System.nanoTime();
            key = Bytes.of("instance/" + name + "-" + number);
            transport = SocketTransport.dialling(settings, this);
            core = new ClientCore(
                    ClientSettings.DEFAULT, this, ThreadLocalRandom.current().nextLong(), now);
            core.endpoints(addresses, now);
            session = core.openSession(ttlMillis, now + PATIENCE_NANOS, now).session();
            watch = core.watch(WatchSpec.of(KeyRange.single(key)), now);
        }

        /** Returns how long it needs no tick. */
        long tick(long now) {
            if (delivered > 0) {
                core.watchTaken(watch, delivered, now);
                delivered = 0;
            }
            core.tick(now);
            if (writing && isOpen && isWatching && write == 0 && (writtenRound < round || now - dueNanos >= 0)) {
                begunRound = round;
                dueNanos = now + WRITE_NANOS / 2 + ThreadLocalRandom.current().nextLong(WRITE_NANOS);
                write = core.command(session, StoreCodec.encode(Txn.of(Op.put(key, key))), now + PATIENCE_NANOS, now);
            }
            return Math.min(core.idleNanos(now), dueNanos - now > 0 ? dueNanos - now : SECOND);
        }

        @Override
        public void send(String endpoint, Request request) {
            transport.send(endpoint, new Packet.Ask(STORE, request));
        }

        @Override
        public void completed(long call, Response response) {
            if (call == write) {
                write = 0;
                written++;
                writtenRound = begunRound;
            }
        }

        @Override
        public void failed(long call, CoordinationException why) {
            write = call == write ? 0 : write;
            System.err.println("a call has failed: " + why.getMessage());
        }

        @Override
        public void session(long id, SessionState state) {
            isOpen = state != SessionState.LOST;
            isLost |= !isOpen;
        }

        @Override
        public void watched(long id, List<WatchEvent> events) {
            isWatching = true;
            for (WatchEvent event : events) {
                if (event instanceof WatchEvent.Changed changed) {
                    hasGap |= changed.changes().get(0).entry().version() != ++version;
                    delivered = changed.revision();
                } else if (event instanceof WatchEvent.Progress progress) {
                    delivered = progress.revision();
                } else {
                    hasGap = true;
                }
            }
        }

        @Override
        public void answered(String endpoint, List<Packet> packets) {
            tickNanos[number] = System.nanoTime();
            for (Packet packet : packets) {
                if (packet instanceof Packet.Answer answer) {
                    leader = answer.response() instanceof Response.Done ? addresses.indexOf(endpoint) : leader;
                    core.response(endpoint, answer.response(), System.nanoTime());
                }
            }
        }

        @Override
        public void unreachable(String endpoint, boolean refused, String why) {
            tickNanos[number] = System.nanoTime();
            core.portRefuses(endpoint, refused);
            core.lost(endpoint, false, why, System.nanoTime());
        }

        @Override
        public void received(long connection, List<Packet> packets) {
            // A client accepts no connections.
        }

        @Override
        public void closed(long connection) {
            // A client accepts no connections.
        }
    }
}
