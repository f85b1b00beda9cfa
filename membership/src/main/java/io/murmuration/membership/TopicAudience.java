package io.murmuration.membership;

import io.murmuration.gossip.channel.Peer;
import io.murmuration.gossip.topic.Topics;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.Tags;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members that have some tags. They are selected once for each view, under the channel's lock.
 */
final class TopicAudience {

    private final Tags required;
    private @Nullable MembershipView selectedIn;
    private Topics.@Nullable Audience selected;

    TopicAudience(Tags required) {
        this.required = required;
    }

    TopicAudience with(String key, String value) {
        if (!required.values().getOrDefault(key, value).equals(value)) {
            throw new IllegalArgumentException("no member can have two values of the tag '" + key + "'");
        }
        return new TopicAudience(required.with(key, value));
    }

    /** @param configured the tags of this node before it has joined */
    @SuppressWarnings("ReferenceEquality") // Each change of the view is a new object.
    Topics.Audience select(Topics topics, MembershipView view, Tags configured) {
        if (required.values().isEmpty()) {
            return topics.everybody();
        }
        if (selected == null || view != selectedIn) {
            List<Peer> others = view.live().stream()
                    .filter(member -> !member.name().equals(view.self()) && matches(member.tags()))
                    .map(member -> new Peer(member.name(), member.id().uid()))
                    .toList();
            Tags own = view.member(view.self()).map(Member::tags).orElse(configured);
            selected = new Topics.Audience(others, matches(own));
            selectedIn = view;
        }
        return selected;
    }

    private boolean matches(Tags tags) {
        return tags.values().entrySet().containsAll(required.values().entrySet());
    }
}
