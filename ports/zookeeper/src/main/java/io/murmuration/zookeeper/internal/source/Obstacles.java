package io.murmuration.zookeeper.internal.source;

import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.ImportStep;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The znodes of a source that cannot be copied: how many of each kind, and the first few. */
final class Obstacles {

    /** Why a znode cannot be copied, and what to do. */
    enum Kind {
        EPHEMERAL("are ephemeral", "Stop the clients of the source, and wait until their sessions have ended"),
        UNREADABLE("may not be read", "Give a password that may read them, or that of the super user"),
        HIDDEN_HASH(
                "hide the hashes in their access lists",
                "Give a password that has the right ADMIN to them, or that of the super user"),
        ACCESS_LIST(
                "have an access list with another scheme than world, digest and ip (such as sasl or x509), with more"
                        + " than 256 entries, or with an id of more than 1,000 characters",
                "Change these lists in the source"),
        PATH("have a path that is invalid or longer than 1 MiB", "Delete or rename them in the source"),
        DATA(
                "have more than 1 MiB of data, or 1.5 MiB with their path and access list",
                "Make them smaller in the source"),
        RESERVED("would take the place of /zookeeper", "Import without a chroot");

        private final String what;
        private final String advice;

        Kind(String what, String advice) {
            this.what = what;
            this.advice = advice;
        }
    }

    private static final int NAMED = 5;
    private static final int SHOWN_CHARACTERS = 200;

    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final Map<Kind, List<String>> named = new EnumMap<>(Kind.class);

    /** Returns why a znode that was read cannot be copied; null if it can. */
    static @Nullable Kind of(ImportStep.Copy copy) {
        List<Identity> identities = copy.znode().acl().entries().stream()
                .map(AccessList.Entry::identity)
                .toList();
        if (copy.znode().owner() != 0) {
            return Kind.EPHEMERAL;
        } else if (identities.size() > AccessList.MAX_ENTRIES
                || !identities.stream().allMatch(Identity::isValid)) {
            return Kind.ACCESS_LIST;
        } else if (identities.stream()
                .anyMatch(each ->
                        each.scheme().equals(Identity.DIGEST) && each.id().endsWith(":x"))) {
            return Kind.HIDDEN_HASH;
        }
        boolean fits = copy.znode().dataLength() <= Limits.VALUE_BYTES && copy.sizeBytes() <= Limits.COMMAND_BYTES;
        return fits ? null : Kind.DATA;
    }

    void add(Kind kind, String path) {
        if (counts.merge(kind, 1L, Long::sum) <= NAMED) {
            named.computeIfAbsent(kind, first -> new ArrayList<>())
                    .add(path.length() > SHOWN_CHARACTERS ? path.substring(0, SHOWN_CHARACTERS) + "..." : path);
        }
    }

    /** Throws {@link TreeImport.Refused} if there are any. */
    void check() {
        if (!counts.isEmpty()) {
            throw new TreeImport.Refused(counts.keySet().stream()
                    .map(this::describe)
                    .collect(Collectors.joining(". The source also has ", "the source has ", "")));
        }
    }

    private String describe(Kind kind) {
        long more = counts.getOrDefault(kind, 0L) - NAMED;
        return "znodes that " + kind.what + ": " + String.join(", ", named.getOrDefault(kind, List.of()))
                + (more > 0 ? " and " + more + " more" : "") + ". " + kind.advice;
    }
}
