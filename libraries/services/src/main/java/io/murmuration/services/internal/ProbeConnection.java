package io.murmuration.services.internal;

import io.murmuration.security.internal.Daemons;
import io.murmuration.services.api.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Address;

/**
 * Connects checks to instances in time. The resolver of the machine may take much longer than a
 * check, so it is asked on threads of its own. If a host has several addresses, they are tried one
 * after the other, as clients do.
 */
final class ProbeConnection {

    /** Asks the resolver of the machine; may block. */
    interface Lookup {

        InetAddress[] find(String host) throws UnknownHostException;
    }

    /** Lookups at a time. */
    private static final int LOOKUPS = 32;

    private static final long IDLE_SECONDS = 10;

    private final Lookup lookup;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0, LOOKUPS, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), Daemons.named("check-lookup"));

    ProbeConnection(Lookup lookup) {
        this.lookup = lookup;
    }

    /**
     * Connects to an instance.
     *
     * @param end when the time is over, in {@link System#nanoTime}
     * @throws SocketTimeoutException if it is over before the instance has accepted
     */
    Socket open(ServiceInstance instance, long end) throws IOException, InterruptedException {
        InetAddress[] addresses = find(instance.address(), end);
        @Nullable IOException first = null;
        for (int i = 0; i < addresses.length; i++) {
            long share = (end - System.nanoTime()) / (addresses.length - i);
            Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(addresses[i], instance.port()), millis(share));
                return socket;
            } catch (IOException e) {
                socket.close();
                first = first == null ? e : first;
            }
        }
        throw first == null ? new UnknownHostException(instance.address()) : first;
    }

    private InetAddress[] find(String host, long end) throws IOException, InterruptedException {
        if (host.indexOf(':') >= 0 || Address.toByteArray(host, Address.IPv4) != null) {
            return InetAddress.getAllByName(host);
        }
        try {
            Future<InetAddress[]> found = threads.submit(() -> lookup.find(host));
            return found.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | RejectedExecutionException silent) {
            throw new IOException("the addresses of the host " + host + " were not found in time", silent);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException unknown ? unknown : new IOException(e.getCause());
        }
    }

    /** Returns a time-out for a socket, where 0 would be none. */
    static int millis(long nanos) {
        return (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
