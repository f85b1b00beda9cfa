package io.murmuration.agent.replay;

import io.murmuration.membership.internal.replay.SwimReplay;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.MembershipEvent.MemberChanged;
import io.murmuration.membership.member.MembershipEvent.MemberFailed;
import io.murmuration.membership.member.MembershipEvent.MemberRecovered;
import io.murmuration.membership.member.MembershipEvent.MemberRestarted;
import io.murmuration.membership.member.MembershipEvent.MemberSuspected;
import io.murmuration.membership.member.MembershipEvent.ViewIsolated;
import io.murmuration.membership.swim.Effects.Note;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.SwimInput;
import io.murmuration.membership.swim.SwimMessage;
import java.util.HashMap;
import java.util.Map;

/** What one node found out about silent members. */
final class VerdictStory {

    private static final long MILLI = 1_000_000;

    /** Steps of the same kind about the same member are told again after this time. */
    private static final long AGAIN_NANOS = 1_000 * MILLI;

    private static final class Subject {
        long heardAt;
        long pingedAt;
        boolean waits;
        final Map<String, Long> told = new HashMap<>();
    }

    private final Timeline timeline;
    private final Verdicts verdicts;
    private final Processes processes;
    private final String node;
    private final Map<String, Subject> subjects = new HashMap<>();
    private final Map<Address, String> names = new HashMap<>();
    private long now;

    VerdictStory(Timeline timeline, Verdicts verdicts, Processes processes, String node) {
        this.timeline = timeline;
        this.verdicts = verdicts;
        this.processes = processes;
        this.node = node;
    }

    /** The wall clock of the node was set: what it remembers moves with it. */
    void clockMoved(long nanos) {
        for (Subject subject : subjects.values()) {
            subject.heardAt += subject.heardAt == 0 ? 0 : nanos;
            subject.pingedAt += nanos;
            subject.told.replaceAll((what, at) -> at + nanos);
        }
    }

    /** Tells the last step of the replay. */
    void step(SwimReplay replay, long wallNanos) {
        now = wallNanos;
        if (replay.input() instanceof SwimInput.Received received) {
            received(received.from(), received.packet());
        } else if (replay.input() instanceof SwimInput.ConnectionBroken broken) {
            String about = broken.subject().name();
            String what = broken.refuses() ? "is refused by the port of " : "loses its connection with ";
            tell(about, what, what + about);
        }
        for (Object effect : replay.effects()) {
            if (effect instanceof SwimReplay.Sent sent) {
                String to = names.get(sent.to());
                if (to != null) {
                    sent(to, sent.packet().message());
                }
            } else if (effect instanceof MemberChanged changed) {
                changed(changed);
            } else if (effect instanceof Note.Paused paused) {
                long length = paused.millis() * MILLI;
                tell(node, "pause", "was paused for " + Text.span(length));
                processes.paused(node, now, length);
            } else if (effect instanceof Note.Refuted refuted) {
                tell(node, "refuted", "is alive, and refutes what " + refuted.by() + " says");
            } else if (effect instanceof ViewIsolated) {
                tell(node, "isolated", "hears nobody, and accuses nobody from now on");
            }
        }
    }

    private Subject of(String name) {
        return subjects.computeIfAbsent(name, key -> new Subject());
    }

    /** @param what the same for steps that are told once a second at most */
    private void tell(String about, String what, String text) {
        Subject subject = of(about);
        Long before = subject.told.get(what);
        if (before == null || now - before >= AGAIN_NANOS) {
            subject.told.put(what, now);
            timeline.add(new Step(now, node, Incident.Kind.VERDICT, about, text));
        }
    }

    private void received(Address from, Packet packet) {
        String sender = packet.header().sender().name();
        names.put(from, sender);
        Subject subject = of(sender);
        subject.heardAt = now;
        subject.waits = false;
        SwimMessage message = packet.message();
        if (message instanceof SwimMessage.Accuse accuse) {
            String about = accuse.subject().name();
            String silence = Text.span(accuse.silenceMillis() * MILLI);
            if (accuse.lethal()) {
                tell(about, "vote " + sender, "hears that " + sender + " votes: dead, silent for " + silence);
            } else {
                tell(about, "accuse " + sender, "hears that " + sender + " has not heard " + about + " for " + silence);
            }
        } else if (message instanceof SwimMessage.PortRefuses vote) {
            tell(vote.subject().name(), "vote " + sender, "hears that " + sender + " votes: dead, its port refuses");
        } else if (message instanceof SwimMessage.Heard heard) {
            String about = heard.subject().name();
            String ago = heard.agoMillis() < 0
                    ? "has never heard " + about
                    : "heard " + about + " " + Text.span(heard.agoMillis() * MILLI) + " ago";
            tell(about, "heard " + sender, "learns that " + sender + " " + ago);
        } else if (message instanceof SwimMessage.Nack nack) {
            String about = nack.target().name();
            tell(about, "nack " + sender, "learns that " + about + " does not answer " + sender + " either");
        } else if (message instanceof SwimMessage.IndirectAck ack) {
            String about = ack.target().name();
            of(about).heardAt = now;
            tell(about, "ack " + sender, "learns that " + about + " has answered " + sender);
        }
    }

    private void sent(String to, SwimMessage message) {
        if (message instanceof SwimMessage.Ping) {
            Subject subject = of(to);
            if (subject.waits) {
                tell(
                        to,
                        "ping",
                        "gets no answer from " + to + " for " + Text.span(now - subject.pingedAt)
                                + ", and asks it again");
            } else {
                subject.waits = true;
                subject.pingedAt = now;
            }
        } else if (message instanceof SwimMessage.PingReq request) {
            String about = request.target().name();
            tell(about, "request " + to, "asks " + to + " to probe " + about);
        } else if (message instanceof SwimMessage.Accuse accuse) {
            String about = accuse.subject().name();
            String silence = Text.span(accuse.silenceMillis() * MILLI);
            tell(
                    about,
                    accuse.lethal() ? "lethal" : "accusation",
                    accuse.lethal()
                            ? "votes that " + about + " is dead: nobody has heard it for " + silence
                            : "tells the other observers that it has not heard " + about + " for " + silence);
        }
    }

    private static String found(Evidence evidence) {
        if (evidence.refused()) {
            return "its port had refused " + Text.names(evidence.observers());
        }
        return Text.names(evidence.observers()) + " had heard nothing from it for "
                + Text.span(evidence.silence().toNanos());
    }

    private void changed(MemberChanged event) {
        String about = event.member().id().name();
        if (event instanceof MemberSuspected suspected) {
            tell(about, "suspected", "suspects " + about + ": " + found(suspected.evidence()));
        } else if (event instanceof MemberFailed failed) {
            tell(
                    about,
                    "failed",
                    "holds " + about + " dead: " + found(failed.evidence()) + "; votes needed: "
                            + failed.evidence().quorum());
            verdicts.failed(failed.member().id(), now, found(failed.evidence()), of(about).heardAt);
        } else if (event instanceof MemberRecovered) {
            tell(about, "recovered", "holds " + about + " alive again");
        } else if (event instanceof MemberRestarted) {
            tell(about, "restarted", "learns that " + about + " runs as a new process");
        }
    }
}
