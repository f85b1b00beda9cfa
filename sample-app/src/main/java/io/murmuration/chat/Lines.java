package io.murmuration.chat;

import io.murmuration.chat.room.Charter;
import io.murmuration.chat.room.RoomMessage;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Formats messages, events and views for people. */
final class Lines {

    private Lines() {}

    static String said(String room, RoomMessage post, boolean earlier) {
        String who = Names.printable(Names.full(post.nick(), post.speaker().node()));
        return "[" + room + "] " + who + ": " + Names.printable(post.line().text()) + (earlier ? " (earlier)" : "");
    }

    /** Says that another node orders the messages of a room, starting with this one. */
    static String owner(String room, RoomMessage post) {
        return "#" + room + " is now owned by " + Names.printable(post.owner()) + " (token " + post.token() + ")";
    }

    static String topic(String room, Charter charter) {
        return "#" + room
                + (charter.topic().isEmpty() ? " has no topic" : " has the topic: " + Names.printable(charter.topic()));
    }

    static String moderators(String room, Charter charter) {
        return "#" + room
                + (charter.moderators().isEmpty()
                        ? " has no moderators: the first person who sets the topic becomes one"
                        : " is moderated by " + Names.printable(Names.list(charter.moderators())));
    }

    /** Describes the changes of a room; empty if there are none. */
    static Optional<String> changed(String room, Charter before, Charter after, String who) {
        List<String> changes = new ArrayList<>();
        if (!after.topic().equals(before.topic())) {
            changes.add(topic(room, after));
        }
        if (!after.moderators().equals(before.moderators())) {
            changes.add(moderators(room, after));
        }
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join("; ", changes) + " (set by " + Names.printable(who) + ")");
    }

    static String welcome(Host.Welcome welcome) {
        return "the host says: welcome, " + Names.printable(welcome.nick()) + "! I run on "
                + Names.printable(welcome.node()) + " under token " + welcome.token() + ", and you are guest number "
                + welcome.guests();
    }

    /**
     * Describes a membership event for a person; empty if it is of no interest.
     *
     * @param before the view before the event
     */
    static Optional<String> announce(MembershipView before, MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberChanged changed
                && changed.member().name().equals(before.self())) {
            return Optional.empty();
        }
        @Nullable String text = null;
        if (event instanceof MembershipEvent.MemberUp up) {
            text = arrival(up.member(), "is here");
        } else if (event instanceof MembershipEvent.MemberRestarted restarted) {
            text = arrival(restarted.member(), "is back, the node was restarted");
        } else if (event instanceof MembershipEvent.MemberLeft left) {
            text = Names.full(left.member()) + " has left";
        } else if (event instanceof MembershipEvent.MemberSuspected suspected) {
            text = Names.full(suspected.member()) + "'s node does not respond: "
                    + evidence(before, suspected.evidence(), "has", "have");
        } else if (event instanceof MembershipEvent.MemberFailed failed) {
            text = Names.full(failed.member()) + "'s node has failed: "
                    + evidence(before, failed.evidence(), "had", "had");
        } else if (event instanceof MembershipEvent.MemberRecovered recovered) {
            text = Names.full(recovered.member()) + "'s node responds again";
        } else if (event instanceof MembershipEvent.TagsChanged changed) {
            text = moved(before, changed.member());
        } else if (event instanceof MembershipEvent.ViewIsolated) {
            text = "no other node responds: what you see may be outdated, and your messages wait";
        } else if (event instanceof MembershipEvent.ViewConnected) {
            text = "other nodes respond again";
        } else if (event instanceof MembershipEvent.SelfSuperseded superseded) {
            text = "another node has taken the name " + superseded.by().name() + ": this node stops";
        }
        return Optional.ofNullable(text);
    }

    static List<String> who(MembershipView view, String room) {
        List<String> here = new ArrayList<>();
        for (Member member : view.live()) {
            if (Names.room(member).equals(room)) {
                here.add(Names.full(member) + (member.name().equals(view.self()) ? " (you)" : ""));
            }
        }
        return List.of("in #" + room + ": " + (here.isEmpty() ? "nobody" : Names.list(here)));
    }

    static List<String> nodes(MembershipView view) {
        List<String> lines = new ArrayList<>();
        for (Member member : view.members()) {
            lines.add(String.format(
                    Locale.ROOT,
                    "%-20s %-8s %-22s %s",
                    Names.full(member),
                    member.state().name().toLowerCase(Locale.ROOT),
                    member.address(),
                    Names.room(member).isEmpty() ? "-" : "#" + Names.room(member)));
        }
        return lines;
    }

    static List<String> rooms(MembershipView view) {
        SortedMap<String, List<String>> rooms = new TreeMap<>();
        for (Member member : view.live()) {
            if (!Names.room(member).isEmpty()) {
                rooms.computeIfAbsent(Names.room(member), r -> new ArrayList<>())
                        .add(Names.full(member));
            }
        }
        List<String> lines = new ArrayList<>();
        rooms.forEach((room, people) -> lines.add("#" + room + ": " + Names.list(people)));
        return lines;
    }

    static List<String> help() {
        return List.of(
                "/who               who is in this room",
                "/nodes             all nodes and their states",
                "/rooms             all rooms and who is in them",
                "/join ROOM         enter another room and show its history",
                "/topic [TEXT]      set or show the topic of this room",
                "/mod [NICK]        add a moderator of this room, or show them",
                "/msg NICK TEXT     send a private message",
                "/nick NICK         change your nick",
                "/host              greet the host, which runs on one node of the cluster",
                "/quit              leave the chat",
                "//text             send a message that starts with a slash");
    }

    private static String arrival(Member member, String how) {
        String room = Names.room(member);
        return Names.full(member) + " " + how + " (" + member.address() + (room.isEmpty() ? "" : ", in #" + room) + ")";
    }

    private static @Nullable String moved(MembershipView before, Member member) {
        String was = before.member(member.name()).map(Names::room).orElse("");
        String is = Names.room(member);
        return was.equals(is) || is.isEmpty() ? null : Names.full(member) + " is now in #" + is;
    }

    private static String evidence(MembershipView view, Evidence evidence, String one, String several) {
        List<String> observers = new ArrayList<>();
        for (String observer : evidence.observers()) {
            observers.add(Names.full(view, observer));
        }
        if (evidence.refused()) {
            return "its port refuses " + Names.list(observers);
        }
        String who = observers.isEmpty()
                ? "no node " + one + " heard"
                : Names.list(observers) + " " + (observers.size() == 1 ? one : several) + " not heard";
        return String.format(
                Locale.ROOT,
                "%s it for %.1f s (phi %.1f)",
                who,
                evidence.silence().toMillis() / 1000.0,
                evidence.phi());
    }
}
