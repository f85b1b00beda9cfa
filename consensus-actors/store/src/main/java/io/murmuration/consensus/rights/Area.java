package io.murmuration.consensus.rights;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.command.NamedKeys;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.topic.TopicKeys;
import java.util.List;

/** What a permission is for, and the keys that store it. */
public enum Area {
    KEY("", ""),
    LOCK("/_locks/", "#"),
    ELECTION("/_elections/", "#"),
    CONFIG("/_config/docs/", ""),
    QUEUE("/_queue/", "#"),
    BARRIER("/_barrier/", "#"),
    LATCH("/_latch/", "#"),
    SERVICE("/_services/", "/"),
    JOB("/_jobs/", ""),
    ROLLOUT("/_rollouts/", ""),
    ADMIN("/_admin/", ""),
    TOPIC(TopicKeys.ROOT, "#"),
    EVENT("/_events/", ""),
    COUNTER(NamedKeys.COUNTER.prefix(), ""),
    VALUE(NamedKeys.VALUE.prefix(), ""),
    ID(NamedKeys.IDS.prefix(), ""),
    LIMIT(NamedKeys.LIMIT.prefix(), ""),
    /**
     * To connect to ZooKeeper's port. It has no names, and needs reading and writing. Its range has
     * no keys, so it allows nothing else, in any release.
     */
    ZOOKEEPER("/_zookeeper_port/", ""),
    /** The states, reminders and stored messages of a type of entities. */
    ENTITY(EntityKeys.ROOT, "#");

    private static final String CONFIG_HISTORY = "/_config/history/";
    private static final String JOB_ELECTIONS = "/_elections/jobs/";
    private static final Bytes AUTOPILOT = Bytes.of("murmuration/autopilot/");

    private final String root;
    private final String mark;

    Area(String root, String mark) {
        this.root = root;
        this.mark = mark;
    }

    /** Returns the word for it in commands. */
    public String word() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }

    /**
     * Returns the ranges of keys of one thing, or of many.
     *
     * @param name of a lock, queue and the like. One that ends with a slash stands for all whose
     *     names start with it; an empty one for all
     */
    public List<KeyRange> ranges(String name) {
        boolean isMany = name.isEmpty() || name.endsWith("/");
        KeyRange own = range(root, name, isMany ? "" : mark, isMany || !mark.isEmpty());
        return switch (this) {
            case CONFIG -> List.of(own, range(CONFIG_HISTORY, name, isMany ? "" : "#", true));
            case JOB -> List.of(own, range(JOB_ELECTIONS, name, isMany ? "" : "#", true));
            case ADMIN ->
                name.isEmpty() || name.equals("raft") ? List.of(own, KeyRange.prefix(AUTOPILOT)) : List.of(own);
            default -> List.of(own);
        };
    }

    private static KeyRange range(String root, String name, String mark, boolean isPrefix) {
        Bytes key = Bytes.of(root + name + mark);
        return isPrefix ? KeyRange.prefix(key) : KeyRange.single(key);
    }

    /** Returns what a range is for, such as {@code lock shop/}. */
    public static String describe(KeyRange range) {
        if (RightsKeys.ALL.contains(range.from())) {
            return "users and roles";
        }
        for (Area area : values()) {
            String key = range.from().utf8();
            String name = key.startsWith(area.root) ? key.substring(area.root.length()) : "";
            boolean ends = !area.mark.isEmpty() && name.endsWith(area.mark) && !name.equals(area.mark);
            String plain = ends && area != SERVICE ? name.substring(0, name.length() - 1) : name;
            if (area != KEY
                    && key.startsWith(area.root)
                    && area.ranges(plain).get(0).equals(range)) {
                return plain.isEmpty() ? area.word() : area.word() + " " + plain;
            }
        }
        return RightsTable.shown(range);
    }
}
