package io.murmuration.consul.internal.check;

import io.murmuration.consul.internal.call.Refusal;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Decides where a check may go. A client must not reach through a node what it could not reach
 * itself, so a name is looked up for each run, and the run uses the addresses that were allowed.
 */
public final class Targets {

    /** Finds the addresses of a name, and may block. */
    @FunctionalInterface
    public interface Lookup {
        InetAddress[] of(String host) throws UnknownHostException;
    }

    private final List<Network> networks;
    private final Lookup lookup;
    private final Executor blocking;

    /** @param networks to which every client's checks may go */
    public Targets(List<Network> networks, Lookup lookup, Executor blocking) {
        this.networks = networks;
        this.lookup = lookup;
        this.blocking = blocking;
    }

    /**
     * Returns the addresses of a host that a check of this client may go to; none if the name is
     * unknown. Fails if it has only others.
     */
    public CompletionStage<List<InetAddress>> allowed(String host, InetAddress client) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return allowed(host, literal == null ? lookup.of(host) : new InetAddress[] {literal}, client);
                    } catch (UnknownHostException e) {
                        return List.of();
                    }
                },
                literal == null ? blocking : Runnable::run);
    }

    private List<InetAddress> allowed(String host, InetAddress[] addresses, InetAddress client) {
        List<InetAddress> allowed = Stream.of(addresses)
                .map(address -> address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address)
                .filter(address -> address.equals(client)
                        || (address.isLoopbackAddress() && client.isLoopbackAddress())
                        || networks.stream().anyMatch(network -> network.contains(address)))
                .toList();
        Refusal.require(
                !allowed.isEmpty(),
                "Invalid check: a check that comes from " + client.getHostAddress() + " may not go to "
                        + Refusal.quoted(host) + "; list the network of " + addresses[0].getHostAddress()
                        + " in murmuration.consul.check-networks");
        return allowed;
    }
}
