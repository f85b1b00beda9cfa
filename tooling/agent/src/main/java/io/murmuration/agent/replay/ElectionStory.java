package io.murmuration.agent.replay;

import io.murmuration.agent.replay.Elections.Cause;
import io.murmuration.consensus.internal.record.RaftReplay;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftInput;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.RaftMessage.VoteReply;
import io.murmuration.consensus.raft.Ready;
import io.murmuration.consensus.raft.Role;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What one replica did in elections, and why. */
final class ElectionStory {

    /** Two parts of a process that follow each other have less time between them. */
    private static final long MAX_GAP_NANOS = 1_000_000_000;

    private final Timeline timeline;
    private final Elections elections;
    private final String node;
    private final String group;
    private final Map<Long, String> refusals = new HashMap<>();
    private Configuration configuration = Configuration.EMPTY;
    private boolean begun;
    private long now;
    private long id;
    private long term;
    private long leader;
    private Role role = Role.FOLLOWER;
    private long ignored;
    private long hinted;
    private long stalls;
    private long formerLeader;
    private long heardAt;
    /** Whether the record has the moment when the former leader was heard last. */
    private boolean heard;
    /** Ticks without the leader: what the protocol counts. */
    private int quietTicks;
    /** The leader whose process has ended, as far as this replica was told; 0 = none. */
    private long ended;
    /** The newest term for which a candidate has asked because the leader wanted it to. */
    private long handedOver;

    private Cause cause = Cause.UNKNOWN;

    ElectionStory(Timeline timeline, Elections elections, String node, String group) {
        this.timeline = timeline;
        this.elections = elections;
        this.node = node;
        this.group = group;
    }

    /** The wall clock of the node was set: what it remembers moves with it. */
    void clockMoved(long nanos) {
        heardAt += nanos;
        now += nanos;
    }

    /**
     * Begins a part of the record. What was known before holds if it follows the last one: parts
     * between them may be gone, and the process may have started again.
     */
    void begin(RaftReplay replay) {
        Raft core = replay.core();
        boolean follows = begun
                && core.id() == id
                && core.term() == term
                && core.leader() == leader
                && core.role() == role
                && Math.abs(replay.wallNanos() - now) < MAX_GAP_NANOS;
        now = replay.wallNanos();
        if (!follows) {
            heardAt = now;
            heard = false;
            quietTicks = 0;
            ended = 0;
            formerLeader = core.leader();
            cause = Cause.UNKNOWN;
            refusals.clear();
        }
        begun = true;
        remember(core);
    }

    private void remember(Raft core) {
        id = core.id();
        term = core.term();
        leader = core.leader();
        role = core.role();
        ignored = core.counters().ignoredInLease();
        hinted = core.counters().hintedCampaigns();
        stalls = core.counters().stalls();
        if (!core.configuration().equals(configuration)) {
            configuration = core.configuration();
            elections.configured(group, node, configuration);
        }
    }

    /** Tells the last step of the replay. */
    void step(RaftReplay replay, long wallNanos) {
        now = wallNanos;
        Raft core = replay.core();
        RaftInput input = replay.input();
        RaftMessage message = input instanceof RaftInput.Step step ? step.message() : null;
        if (input instanceof RaftInput.Tick) {
            quietTicks++;
        } else if (input instanceof RaftInput.Hint hint && hint.leader() == leader) {
            ended = leader;
        }
        if (message instanceof RequestVote request) {
            asked(core, request);
        } else if (message instanceof VoteReply reply && reply.from() != id) {
            answered(reply);
        }
        if (input instanceof RaftInput.Seal && core.term() != term) {
            tell("seals itself in term " + core.term() + ": it misses the other voter, and asks the arbiter");
        } else if (input instanceof RaftInput.TakeOver && core.role() != role) {
            tell("has the vote of the arbiter: it is the leader of term " + core.term() + ", and the only voter");
            elections.voted(group, core.term(), now, Replicas.of(id), Cause.UNKNOWN);
            elections.won(group, core.term(), node, now, silent());
        } else if (core.role() != role || core.term() != term || core.leader() != leader) {
            changed(core, message);
        }
        if (message != null && message.from() == core.leader() && isOfLeader(message)) {
            heardAt = wallNanos;
            heard = true;
            quietTicks = 0;
            ended = 0;
            formerLeader = message.from();
        }
        Ready ready = replay.ready();
        if (ready != null && ready.append() != null) {
            for (RaftMessage response : ready.append().responses()) {
                if (response instanceof VoteReply reply && reply.to() != id) {
                    voted(replay.settings().elections().electionTicks(), reply);
                }
            }
        }
        remember(core);
    }

    private void tell(String text) {
        timeline.add(new Step(now, node, Incident.Kind.ELECTION, group, text));
    }

    /** Returns whether only a leader sends it, which resets the election timeout. */
    private static boolean isOfLeader(RaftMessage message) {
        return message instanceof RaftMessage.AppendEntries
                || message instanceof RaftMessage.Heartbeat
                || message instanceof RaftMessage.InstallSnapshot;
    }

    private static String vote(boolean preVote, long ofTerm) {
        return (preVote ? "pre-vote for term " : "vote for term ") + ofTerm;
    }

    private void asked(Raft core, RequestVote request) {
        if (request.transfer()) {
            handedOver = request.term();
        }
        String wanted = vote(request.preVote(), request.term());
        if (core.counters().ignoredInLease() > ignored) {
            tell("ignores " + Replicas.of(request.from()) + ", which asks for its " + wanted + ": it heard the leader "
                    + Replicas.of(leader) + " " + Text.span(now - heardAt) + " ago");
            return;
        }
        long last = core.lastIndex();
        long lastTerm = core.termAt(last);
        boolean shorter =
                request.lastTerm() < lastTerm || (request.lastTerm() == lastTerm && request.lastIndex() < last);
        String why;
        if (request.term() < core.term()) {
            why = "it is in the newer term " + core.term();
        } else if (shorter) {
            why = "its own log is longer, up to entry " + last + " of term " + lastTerm + ", not " + request.lastIndex()
                    + " of term " + request.lastTerm();
        } else if (core.vote() != 0 && core.vote() != request.from()) {
            why = "it has voted for " + Replicas.of(core.vote());
        } else {
            why = "it follows " + Replicas.of(core.leader());
        }
        refusals.put(request.from(), why);
    }

    private void voted(int electionTicks, VoteReply reply) {
        String why = refusals.remove(reply.to());
        if (reply.reject()) {
            tell("refuses " + Replicas.of(reply.to()) + " its " + (reply.preVote() ? "pre-vote" : "vote")
                    + (why == null ? "" : ": " + why));
            return;
        }
        tell("gives " + Replicas.of(reply.to()) + " its " + vote(reply.preVote(), reply.term()));
        if (!reply.preVote()) {
            elections.voted(group, reply.term(), now, Replicas.of(id), reason(electionTicks, reply.term()));
        }
    }

    private void answered(VoteReply reply) {
        boolean waits = reply.preVote() ? role == Role.PRE_CANDIDATE : role == Role.CANDIDATE;
        if (waits) {
            tell((reply.reject() ? "gets no " : "gets the ") + (reply.preVote() ? "pre-vote" : "vote") + " of "
                    + Replicas.of(reply.from()));
            if (!reply.preVote() && !reply.reject()) {
                elections.voted(group, reply.term(), now, Replicas.of(reply.from()), Cause.UNKNOWN);
            }
        }
    }

    /**
     * Returns why this replica has voted for another one in spite of the former leader, if that
     * follows from what it took in. A short silence is no reason.
     */
    private Cause reason(int electionTicks, long ofTerm) {
        if (handedOver == ofTerm) {
            return handedOver(formerLeader);
        } else if (formerLeader == 0 || formerLeader == id) {
            return Cause.UNKNOWN;
        } else if (ended == formerLeader) {
            return ended(formerLeader);
        }
        return quietTicks >= electionTicks ? silent() : Cause.UNKNOWN;
    }

    private Cause silent() {
        String former = Replicas.of(formerLeader);
        return new Cause("after " + former + " had been silent " + silence(), former);
    }

    private static Cause handedOver(long by) {
        return new Cause("after " + (by == 0 ? "the leader" : Replicas.of(by)) + " had handed leadership over", "");
    }

    private static Cause ended(long former) {
        return new Cause("after the process of " + Replicas.of(former) + " had ended", "");
    }

    private String silence() {
        return "for " + (heard ? Text.span(now - heardAt) : "an election timeout or longer");
    }

    private void changed(Raft core, @Nullable RaftMessage message) {
        if (core.role() == Role.LEADER) {
            elections.voted(group, core.term(), now, Replicas.of(id), Cause.UNKNOWN);
            tell("has a majority of the votes: it is the leader of term " + core.term());
            elections.won(group, core.term(), node, now, cause);
        } else if (core.role() == Role.FOLLOWER) {
            if (role == Role.LEADER) {
                steppedDown(core, message);
            } else if (role != Role.FOLLOWER && core.leader() == 0) {
                tell("ends its campaign" + (core.term() > term ? ": there is the newer term " + core.term() : ""));
            }
            if (core.leader() != 0 && core.leader() != leader) {
                tell("follows " + Replicas.of(core.leader()) + ", the leader of term " + core.term());
                elections.followed(group, core.term(), Replicas.of(core.leader()), now);
            }
        } else {
            campaigns(core, message);
        }
    }

    private void campaigns(Raft core, @Nullable RaftMessage message) {
        if (core.role() == Role.CANDIDATE && role == Role.PRE_CANDIDATE) {
            tell("has a majority of the pre-votes, and asks for votes for term " + core.term());
            return;
        }
        String why;
        if (core.role() == Role.CANDIDATE) {
            // Without a pre-vote. A lease may have ended since the leader asked for it.
            long by = message instanceof RaftMessage.TimeoutNow ? message.from() : formerLeader;
            why = (by == 0 ? "the leader" : Replicas.of(by)) + " hands leadership over";
            cause = handedOver(by);
        } else if (core.counters().hintedCampaigns() > hinted) {
            why = "connections to " + Replicas.of(formerLeader) + " are refused, so its process has ended";
            cause = ended(formerLeader);
        } else if (formerLeader != 0 && formerLeader != id) {
            why = "it has not heard " + Replicas.of(formerLeader) + " " + silence();
            cause = silent();
        } else {
            why = "it knows no leader";
            cause = new Cause("when there was no leader", "");
        }
        boolean preVote = core.role() == Role.PRE_CANDIDATE;
        tell("asks for " + (preVote ? "pre-votes for term " + (core.term() + 1) : "votes for term " + core.term())
                + ": " + why);
    }

    private void steppedDown(Raft core, @Nullable RaftMessage message) {
        String why;
        if (message != null && core.term() > term) {
            why = Replicas.of(message.from()) + " has the newer term " + core.term();
        } else if (core.counters().stalls() > stalls) {
            why = "its disk does not respond";
        } else {
            why = "no majority of the voters answers";
        }
        tell("gives up the leadership of term " + term + ": " + why);
        if (core.term() == term) {
            elections.ended(group, term, node, now, why);
        }
        formerLeader = id;
        heardAt = now;
    }
}
