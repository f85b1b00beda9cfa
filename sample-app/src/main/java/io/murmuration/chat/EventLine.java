package io.murmuration.chat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.chat.room.Charter;
import io.murmuration.chat.room.Line;
import io.murmuration.chat.room.RoomMessage;
import io.murmuration.chat.room.Speaker;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One event in machine-readable form: {@code @event} and a JSON object. Its {@code type} is the
 * name of a membership or consensus event, or one of the chat's own: Ready, RoomMembers, Message,
 * Unconfirmed, Charter, Host, PrivateMessage. A uid is a string, because JavaScript numbers are too
 * small for it.
 */
final class EventLine {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Object> fields = new LinkedHashMap<>();

    private EventLine(String type) {
        fields.put("at_ms", System.currentTimeMillis());
        fields.put("type", type);
    }

    static EventLine ready(Member self, String room) {
        EventLine event = new EventLine("Ready");
        event.member(self);
        event.fields.put("room", room);
        return event;
    }

    static EventLine snapshot(MembershipView view) {
        EventLine event = new EventLine("Snapshot");
        event.fields.put("version", view.version());
        List<Map<String, Object>> members = new ArrayList<>();
        for (Member member : view.members()) {
            EventLine one = new EventLine("Member");
            one.member(member);
            one.fields.remove("at_ms");
            one.fields.remove("type");
            members.add(one.fields);
        }
        event.fields.put("members", members);
        return event;
    }

    static EventLine change(MembershipEvent change) {
        EventLine event = new EventLine(change.getClass().getSimpleName());
        event.fields.put("version", change.version());
        if (change instanceof MembershipEvent.MemberChanged changed) {
            event.member(changed.member());
        }
        if (change instanceof MembershipEvent.MemberSuspected suspected) {
            event.evidence(suspected.evidence());
        } else if (change instanceof MembershipEvent.MemberFailed failed) {
            event.evidence(failed.evidence());
        } else if (change instanceof MembershipEvent.MemberRestarted restarted) {
            event.fields.put("former_uid", Long.toString(restarted.former().uid()));
        } else if (change instanceof MembershipEvent.MemberRemoved removed) {
            event.id(removed.id());
        } else if (change instanceof MembershipEvent.SelfSuperseded superseded) {
            event.id(superseded.by());
        }
        return event;
    }

    static EventLine roomMembers(List<String> nodes) {
        EventLine event = new EventLine("RoomMembers");
        event.fields.put("nodes", nodes);
        return event;
    }

    static EventLine message(String room, RoomMessage post, boolean earlier, boolean own) {
        EventLine event = said("Message", room, post.speaker(), post.line());
        event.fields.put("nick", post.nick());
        event.fields.put("place", post.place());
        event.fields.put("owner", post.owner());
        event.fields.put("token", post.token());
        event.fields.put("earlier", earlier);
        event.fields.put("own", own);
        return event;
    }

    static EventLine unconfirmed(String room, Speaker speaker, Line line) {
        return said("Unconfirmed", room, speaker, line);
    }

    static EventLine charter(String room, Charter charter) {
        EventLine event = new EventLine("Charter");
        event.fields.put("room", room);
        event.fields.put("topic", charter.topic());
        event.fields.put("moderators", charter.moderators());
        return event;
    }

    static EventLine welcome(Host.Welcome welcome) {
        EventLine event = new EventLine("Host");
        event.fields.put("node", welcome.node());
        event.fields.put("token", welcome.token());
        event.fields.put("guests", welcome.guests());
        return event;
    }

    static EventLine consensus(CoordinationEvent news) {
        EventLine event = new EventLine(news.getClass().getSimpleName());
        if (news instanceof CoordinationEvent.LeaderChanged changed) {
            event.fields.put("leader", changed.leader());
        } else if (news instanceof CoordinationEvent.Autopilot autopilot) {
            event.fields.put("step", autopilot.step());
        } else if (news instanceof CoordinationEvent.MembersChanged changed) {
            event.fields.put("replicas", changed.replicas().size());
            event.fields.put("configuration", changed.configuration());
        }
        return event;
    }

    static EventLine whisper(String nick, String node, String text) {
        EventLine event = new EventLine("PrivateMessage");
        event.fields.put("nick", nick);
        event.fields.put("node", node);
        event.fields.put("text", text);
        return event;
    }

    /** Returns the line without a line break. */
    @Override
    public String toString() {
        try {
            return "@event " + JSON.writeValueAsString(fields);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("an event of strings and numbers must be JSON: " + fields, e);
        }
    }

    private static EventLine said(String type, String room, Speaker speaker, Line line) {
        EventLine event = new EventLine(type);
        event.fields.put("room", room);
        event.fields.put("node", speaker.node());
        event.fields.put("uid", Long.toString(speaker.uid()));
        event.fields.put("number", line.number());
        event.fields.put("text", line.text());
        return event;
    }

    private void id(NodeId id) {
        fields.put("node", id.name());
        fields.put("uid", Long.toString(id.uid()));
    }

    private void member(Member member) {
        id(member.id());
        fields.put("nick", Names.nick(member));
        fields.put("state", member.state().name().toLowerCase(Locale.ROOT));
        fields.put("address", member.address().toString());
        fields.put("incarnation", member.incarnation());
    }

    private void evidence(Evidence evidence) {
        fields.put("observers", evidence.observers());
        fields.put("silence_ms", evidence.silence().toMillis());
        fields.put("phi", evidence.phi());
        fields.put("quorum", evidence.quorum());
        if (evidence.refused()) {
            fields.put("refused", true);
        }
    }
}
