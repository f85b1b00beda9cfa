package io.murmuration.chat;

import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.List;

/** Validates nicks and rooms, and finds the members that a name refers to. */
final class Names {

    static final String NICK_TAG = "nick";
    static final String ROOM_TAG = "room";
    static final String NICK_RULE = "a nick of 1 to 24 letters, digits or any of -_.";
    static final String ROOM_RULE = "a room of 1 to 32 letters, digits or any of -_.";

    private Names() {}

    static boolean isNick(String text) {
        return text.matches("[\\p{L}\\p{N}._-]{1,24}");
    }

    static boolean isRoom(String text) {
        return text.matches("[A-Za-z0-9._-]{1,32}");
    }

    /** Replaces control characters, so that other people's text cannot control the terminal. */
    static String printable(String text) {
        return text.codePoints()
                .map(c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT ? ' ' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Returns the nick of a member, or its name if it is not a chat node. */
    static String nick(Member member) {
        return printable(member.tags().values().getOrDefault(NICK_TAG, member.name()));
    }

    /** Returns the room of a member; empty if it is not a chat node. */
    static String room(Member member) {
        return printable(member.tags().values().getOrDefault(ROOM_TAG, ""));
    }

    /** Returns {@code nick}, followed by {@code @node} if the node has another name. */
    static String full(String nick, String node) {
        return nick.equals(node) ? nick : nick + "@" + node;
    }

    static String full(Member member) {
        return full(nick(member), member.name());
    }

    /** Returns the name of a node as people see it. */
    static String full(MembershipView view, String node) {
        return view.member(node).map(Names::full).orElse(node);
    }

    /** Returns the nodes of all people in the same room as this node, in order. */
    static List<String> together(MembershipView view) {
        String room = view.member(view.self()).map(Names::room).orElse("");
        return view.live().stream()
                .filter(member -> Names.room(member).equals(room))
                .map(Member::name)
                .toList();
    }

    /**
     * Returns the live members that {@code who} can refer to: by nick, by node, or both as
     * nick@node.
     */
    static List<Member> find(MembershipView view, String who) {
        List<Member> found = new ArrayList<>();
        for (Member member : view.live()) {
            if (full(member).equals(who)) {
                return List.of(member);
            }
            if (nick(member).equals(who) || member.name().equals(who)) {
                found.add(member);
            }
        }
        return List.copyOf(found);
    }

    /** Returns "a", "a and b" or "a, b and c". */
    static String list(List<String> names) {
        int last = names.size() - 1;
        return last < 1
                ? String.join("", names)
                : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }
}
