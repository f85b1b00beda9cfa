package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.AsUser;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.machine.Access;
import io.murmuration.consensus.machine.Access.Administration;
import io.murmuration.consensus.machine.Audit;
import io.murmuration.consensus.machine.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests of users. Commands are checked again when they are applied, since the rights
 * of that moment count.
 */
final class UserRequests {

    private final ReplicaContext context;
    private final WatchService watches;
    private long seenVersion;

    UserRequests(ReplicaContext context, WatchService watches) {
        this.context = context;
        this.watches = watches;
    }

    /** Returns the request to continue with; null if it was answered. */
    @Nullable
    Request admit(long origin, AsUser as) {
        Caller caller = as.caller();
        Request request = as.request();
        Access access = context.state.machine().access();
        boolean isOlder = context.state.level() < FeatureLevel.RIGHTS;
        if (caller.isTrusted() && (isOlder || access == null || !changesData(request))) {
            noteChange(caller, request);
            return request;
        }
        if (access == null) {
            context.refuse(
                    origin,
                    request.id(),
                    Refusal.denied(caller + " may not use group '" + context.settings.group() + "': only nodes may"));
            return null;
        }
        if (request instanceof Request.Command || request instanceof Request.CloseSession) {
            return isSessionRefused(origin, as, access) ? null : as;
        }
        if (request instanceof Request.OpenSession) {
            return as;
        }
        if (request instanceof Request.Query query) {
            return new Request.Query(query.id(), query.mode(), query.question(), caller);
        }
        if (request instanceof Request.OpenWatch open) {
            String why = access.refusalOfRead(caller, open.spec().range());
            return isRefused(origin, as, why, "watch") ? null : open.of(caller);
        }
        return admitRare(origin, as, access);
    }

    private static boolean changesData(Request request) {
        return request instanceof Request.Command
                || request instanceof Request.CloseSession
                || request instanceof Request.OpenSession;
    }

    /** Reports a change of replicas, which is no command. */
    private void noteChange(Caller caller, Request request) {
        if (neededFor(request) == Administration.CHANGE_REPLICAS && !changesData(request)) {
            audited(caller, request, describe(request, ""));
        }
    }

    private @Nullable Request admitRare(long origin, AsUser as, Access access) {
        Caller caller = as.caller();
        Request request = as.request();
        if (request instanceof Request.KeepAlive keepAlive) {
            for (long session : keepAlive.sessions()) {
                if (isRefused(origin, as, access.refusalOfSession(caller, session), "keep session alive")) {
                    return null;
                }
            }
            return request;
        }
        Administration needed = neededFor(request);
        String why = needed == null ? null : access.refusalOf(caller, needed);
        if (why != null) {
            refuse(origin, as, describe(request, why));
            return null;
        }
        noteChange(caller, request);
        return request;
    }

    /** A retry is answered from the session, so the session must be the user's. */
    private boolean isSessionRefused(long origin, AsUser as, Access access) {
        long session = as.request() instanceof Request.Command command
                ? command.session()
                : ((Request.CloseSession) as.request()).session();
        return context.isReady() && isRefused(origin, as, access.refusalOfSession(as.caller(), session), "use session");
    }

    private boolean isRefused(long origin, AsUser as, @Nullable String why, String action) {
        if (why == null) {
            return false;
        }
        refuse(origin, as, new Audit(action, "", why, 0));
        return true;
    }

    private void refuse(long origin, AsUser as, Audit audit) {
        audited(as.caller(), as.request(), audit);
        context.refuse(origin, as.id(), Refusal.denied(audit.refusal()));
    }

    /** The leader reports requests, except one that only concerns the node that gets it. */
    private void audited(Caller caller, Request request, Audit audit) {
        if (request instanceof Request.Decommission) {
            context.effects.publish(new GroupEvent.Audited(caller, audit));
        } else {
            context.audited(caller, audit);
        }
    }

    private Audit describe(Request request, String refusal) {
        String action = "change replicas";
        String what = "";
        if (request instanceof Request.ListSessions) {
            action = "list sessions";
        } else if (request instanceof Request.TransferLeader transfer) {
            action = "transfer leadership";
            what = transfer.replica() == 0 ? "" : nameOf(transfer.replica());
        } else if (request instanceof Request.AddReplica add) {
            action = "add replica";
            what = nameOf(add.replica());
        } else if (request instanceof Request.PromoteReplica promote) {
            action = "promote replica";
            what = nameOf(promote.replica());
        } else if (request instanceof Request.RemoveReplica remove) {
            action = "remove replica";
            what = nameOf(remove.replica());
        } else if (request instanceof Request.Decommission) {
            action = "decommission";
            what = nameOf(context.raft().id());
        }
        return new Audit(action, what, refusal, 0);
    }

    private String nameOf(long replica) {
        ReplicaAddress known = context.state.address(replica);
        return known == null ? Long.toHexString(replica) : nameOf(known);
    }

    private static String nameOf(ReplicaAddress address) {
        return address.node().isEmpty() ? Long.toHexString(address.replica()) : address.node();
    }

    /** Returns the right that a rare request needs; null if every user may send it. */
    private static @Nullable Administration neededFor(Request request) {
        if (request instanceof Request.ListSessions) {
            return Administration.LIST_SESSIONS;
        }
        boolean isFree = request instanceof Request.DescribeGroup
                || request instanceof Request.DescribeAutopilot
                || request instanceof Request.DescribeSession
                || request instanceof Request.Query
                || request instanceof Request.OpenWatch
                || request instanceof Request.KeepAlive
                || request instanceof Request.AckWatch
                || request instanceof Request.CancelWatch;
        return isFree ? null : Administration.CHANGE_REPLICAS;
    }

    /** Entries were applied: ends the watches of users that may no longer read what they watch. */
    void applied() {
        Access access = context.state.machine().access();
        if (access != null && access.version() != seenVersion) {
            seenVersion = access.version();
            watches.rightsChanged(access::refusalOfRead);
        }
    }
}
