package io.murmuration.etcd.internal.cluster;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.proto.Member;
import io.murmuration.membership.Membership;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MembershipView;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the URL of this node's port known: as an endpoint of the member, and, for the time when the
 * node is down, as a note about its replica. Deletes obsolete notes too.
 */
public final class ClientUrl {

    private static final Logger LOG = LoggerFactory.getLogger(ClientUrl.class);
    private static final Duration RETRY = Duration.ofSeconds(30);
    private static final Pattern LOOPBACK = Pattern.compile("://(127\\.[0-9.]+|\\[[0:]+1]):");

    private final Coordination coordination;
    private final Membership membership;
    private final Headers headers;
    private final InetSocketAddress port;
    private final String scheme;
    private final String stated;
    private String url = "";

    /** The last attempt to write the note. */
    private CompletionStage<Void> noting = CompletableFuture.completedFuture(null);

    private boolean isQueued;

    private ClientUrl(ActorSystem<?> system, Headers headers, InetSocketAddress port, String stated) {
        this.stated = stated;
        coordination = Coordination.get(system);
        membership = Membership.get(system);
        this.headers = headers;
        this.port = port;
        scheme = SecuritySettings.from(system.settings().config()).keys() == null ? "http://" : "https://";
    }

    /**
     * Begins once the node takes part in consensus.
     *
     * @param stated the URL of the settings; empty for the address of the port
     */
    public static void publish(ActorSystem<?> system, Headers headers, InetSocketAddress port, String stated) {
        ClientUrl url = new ClientUrl(system, headers, port, stated);
        url.coordination.listen(url::changed, OwnDispatcher.of(system));
    }

    private synchronized void changed(CoordinationEvent event) {
        MembershipView view = membership.view();
        if (url.isEmpty()) {
            view.member(view.self()).ifPresent(self -> announce(self.address()));
        }
        if (!url.isEmpty()
                && (event instanceof CoordinationEvent.Joined || event instanceof CoordinationEvent.MembersChanged)) {
            noteSoon();
        }
    }

    private void announce(Address member) {
        String host = port.getAddress().isAnyLocalAddress()
                ? member.host()
                : port.getAddress().getHostAddress().replaceFirst("%.*", "");
        url = stated.isEmpty() ? scheme + new Address(host, port.getPort()) : stated;
        var _ = membership.updateEndpoint(Members.ENDPOINT, url).whenComplete((self, failure) -> {
            if (failure != null) {
                LOG.warn("etcd client URL not published: reason={}", failure.getMessage());
            }
        });
    }

    /**
     * Returns a member as a client sees it that has come to this address. A loopback URL is on this
     * machine, and would send a client from outside to its own. The name {@code localhost} stays:
     * only an operator states that, for a port that is mapped to the client's machine.
     */
    static Member seenAt(InetAddress local, Member member) {
        if (local.isLoopbackAddress()) {
            return member;
        }
        String host = local.getHostAddress().replaceFirst("%.*", "");
        String own = "://" + (host.contains(":") ? "[" + host + "]" : host) + ":";
        return member.toBuilder()
                .clearClientURLs()
                .addAllClientURLs(member.getClientURLsList().stream()
                        .map(each -> LOOPBACK.matcher(each).replaceFirst(own))
                        .toList())
                .build();
    }

    private synchronized void noteSoon() {
        if (!isQueued) {
            isQueued = true;
            noting = noting.thenCompose(before -> note());
        }
    }

    /** Never fails: it tries again, for example until the group has the feature level. */
    private synchronized CompletionStage<Void> note() {
        isQueued = false;
        String note = Members.noteOfPort(url);
        return ClusterService.membersOf(coordination.admin(), membership)
                .thenCompose(members -> write(members, note))
                .exceptionallyCompose(failure -> {
                    LOG.debug("etcd client URL not noted: next-try-in={} reason={}", RETRY, failure.getMessage());
                    CompletableFuture<Void> pause = new CompletableFuture<>();
                    coordination.kv().timing().after(RETRY, () -> {
                        noteSoon();
                        pause.complete(null);
                    });
                    return pause;
                });
    }

    private CompletionStage<Void> write(Members members, String note) {
        long self = headers.plain().getMemberId();
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        if (members.replica(self).isEmpty()) {
            return done;
        }
        for (long id : members.obsolete()) {
            done = done.thenCompose(before -> coordination.admin().note(id, ""));
        }
        return note.equals(members.notes().get(self))
                ? done
                : done.thenCompose(before -> coordination.admin().note(self, note));
    }
}
