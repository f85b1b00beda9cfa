package io.murmuration.consul.internal.rights;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.security.AuditLog;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.SiteKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Who has sent a request. Stages are completed on the port's thread, and fail if a right lacks. */
public final class Sender {
    /** Rights are read from the nearest replica, so that look-ups go on without a majority. */
    private static final ReadMode NEAREST = new ReadMode.Stale(Duration.ofHours(1));

    /** Everybody who has a role may read how old the copies of sites are. */
    private static final List<KeyRange> WITH_ANY_ROLE = List.of(KeyRange.prefix(Bytes.of(SiteKeys.STATES)));

    private final PortThread thread;

    /** Null in a cluster without keys. */
    private final @Nullable Coordination user;

    /** How many of its requests are open. */
    int requests;

    Sender(PortThread thread, @Nullable Coordination user) {
        this.thread = thread;
        this.user = user;
    }

    /** Returns the keys of a service; for an empty name, of all. */
    public static KeyRange service(String name) {
        return KeyRange.prefix(InstanceCodec.prefix(name));
    }

    /** Returns whether there is nothing to check. */
    public boolean mayAll() {
        return user == null;
    }

    /** Returns the name of the user; empty if there is nothing to check. */
    public String name() {
        return user == null ? "" : user.caller().orElseThrow().name();
    }

    public CompletionStage<Void> hasRole() {
        return mayRead(WITH_ANY_ROLE);
    }

    public CompletionStage<Void> mayRead(List<KeyRange> ranges) {
        return nearest(false, ranges);
    }

    /** Checks the right to report the health of a service, which needs no majority. */
    public CompletionStage<Void> mayReport(String service) {
        return nearest(true, List.of(service(service)));
    }

    public CompletionStage<Void> mayWrite(List<KeyRange> ranges) {
        return user == null ? PortThread.done() : thread.take(user.users().require(true, ranges));
    }

    /** A replica that lags may not know a right that was just granted. */
    private CompletionStage<Void> nearest(boolean writes, List<KeyRange> ranges) {
        if (user == null) {
            return PortThread.done();
        }
        UserAdmin rights = user.users();
        return thread.take(rights.require(NEAREST, writes, ranges)
                .exceptionallyCompose(refused -> rights.require(writes, ranges)));
    }

    /** Notes in the audit log what the node has changed for this sender. */
    public void did(String action, String what) {
        Caller caller = user == null ? null : user.caller().orElseThrow();
        if (caller != null) {
            AuditLog.write(
                    new AuditLog.Who(caller.name(), caller.token(), caller.host()),
                    new AuditLog.Deed(action, what, "", 0));
        }
    }
}
