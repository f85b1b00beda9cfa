package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Says in one sentence whether a cluster is well, and what to do if not.
 *
 * @param state {@code ok}, {@code warn} if it works with less safety, {@code bad} if something does
 *     not work
 */
record Headline(String state, String text, List<String> advice) {

    private static final int MOST_TROUBLES = 5;
    private static final String OK = "ok";
    private static final String WARN = "warn";
    private static final String BAD = "bad";
    private static final String NO_LEADER = "The store has no leader: it accepts no writes and grants no locks.";

    Headline {
        advice = List.copyOf(advice);
    }

    /** @param group the answer to {@code GET /raft}; null if the node takes no part in consensus */
    static Headline of(MembershipView view, @Nullable JsonNode group) {
        Headline usual = ofCluster(view, group);
        String problem =
                group == null ? "" : group.path("arbiter").path("problem").asText();
        String loss = group == null ? "" : group.path("arbiter").path("loss").asText();
        List<String> advice = new ArrayList<>(usual.advice());
        if (!loss.isEmpty()) {
            advice.add("Acknowledged writes may be lost: this cluster continues from " + loss + ".");
        }
        if (problem.isEmpty()) {
            return new Headline(usual.state(), usual.text(), advice);
        }
        advice.add(0, "Mend the arbiter: " + problem + ".");
        return usual.state().equals(OK)
                ? new Headline(WARN, "The arbiter does not work.", advice)
                : new Headline(usual.state(), usual.text(), advice);
    }

    private static Headline ofCluster(MembershipView view, @Nullable JsonNode group) {
        if (view.members().isEmpty()) {
            return new Headline(
                    BAD, "This node has not joined the cluster yet.", List.of("Its log says what it waits for."));
        }
        List<String> dead = named(view, MemberState.DEAD);
        Headline store = group == null ? null : ofStore(group, dead);
        String lost = group == null ? "" : group.path("lost_majority").asText();
        if (!lost.isEmpty()) {
            List<String> advice = new ArrayList<>(List.of(Character.toUpperCase(lost.charAt(0)) + lost.substring(1)));
            if (view.isolated()) {
                advice.add("This node hears from no other node: see first whether they run without it.");
            }
            return new Headline(BAD, NO_LEADER, advice);
        }
        if (view.isolated()) {
            boolean writes = store != null && !store.state().equals(BAD);
            return new Headline(
                    BAD,
                    "This node hears from no other node" + (store == null || writes ? "." : ", and accepts no writes."),
                    List.of("See whether the others run, and whether its network lets UDP through."));
        }
        if (store != null && store.state().equals(BAD)) {
            return store;
        }
        List<String> advice = new ArrayList<>(store == null ? List.of() : store.advice());
        if (!dead.isEmpty()) {
            String names = String.join(", ", dead);
            String each = dead.size() == 1 ? names : "NAME";
            String seat = hasReplica(group, dead) ? "murmuration raft remove " + each + ", and " : "";
            advice.add(
                    0,
                    "Start " + names + " again. If it is gone for good: " + seat + "murmuration members --remove "
                            + each);
            return new Headline(
                    WARN, names + (dead.size() == 1 ? " has" : " have") + " failed. " + rest(store), advice);
        }
        List<String> suspects = named(view, MemberState.SUSPECT);
        if (!suspects.isEmpty()) {
            return new Headline(
                    WARN, String.join(", ", suspects) + " may have failed: there is no sign of life.", advice);
        }
        if (store != null && store.state().equals(WARN)) {
            return store;
        }
        int alive = named(view, MemberState.ALIVE).size();
        return new Headline(OK, "All is well: " + count(alive, "member") + ". " + rest(store), advice);
    }

    boolean isBad() {
        return state.equals(BAD);
    }

    /** Returns this headline for a cluster in which this work does not get done. */
    Headline with(List<StuckWork.Trouble> troubles) {
        if (troubles.isEmpty()) {
            return this;
        }
        List<String> all = new ArrayList<>(advice);
        troubles.stream().limit(MOST_TROUBLES).map(StuckWork.Trouble::advice).forEach(all::add);
        String first = troubles.get(0).text()
                + (troubles.size() == 1
                        ? ""
                        : " There " + (troubles.size() == 2 ? "is " : "are ")
                                + count(troubles.size() - 1, "more problem") + ".");
        return new Headline(WARN, state.equals(OK) ? first : text.strip() + " " + first, all);
    }

    private static boolean hasReplica(@Nullable JsonNode group, List<String> nodes) {
        if (group != null) {
            for (JsonNode replica : group.path("replicas")) {
                if (nodes.contains(replica.path("node").asText())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static String rest(@Nullable Headline store) {
        return store == null ? "" : store.text();
    }

    /** @param dead members that are known to be dead: their silence needs no explanation */
    private static Headline ofStore(JsonNode group, List<String> dead) {
        String waiting = group.path("waiting").asText();
        boolean works = group.path("quorum").asBoolean()
                && !group.path("leader").asText().isEmpty();
        if (!waiting.isEmpty() && !works) {
            return new Headline(BAD, "This node has no store yet.", List.of("It waits: " + waiting));
        }
        int voters = 0;
        int answering = 0;
        TreeSet<String> silent = new TreeSet<>();
        for (JsonNode replica : group.path("replicas")) {
            boolean votes = !replica.path("role").asText().equals("learner");
            boolean answers = replica.path("answers").asBoolean();
            voters += votes ? 1 : 0;
            answering += votes && answers ? 1 : 0;
            if (!answers) {
                silent.add(replica.path("node").asText());
            }
        }
        int majority = voters / 2 + 1;
        String names = String.join(", ", silent);
        if (voters == 0 || answering < majority || group.path("leader").asText().isEmpty()) {
            return new Headline(
                    BAD,
                    NO_LEADER,
                    silent.isEmpty()
                            ? List.of("A majority of its voters must run and reach each other.")
                            : List.of("Start " + names + ": " + majority + " of " + voters
                                    + " voters must run and reach each other."));
        }
        int spare = answering - majority;
        String text = voters == 1
                ? "The store has one voter: with three, one may fail."
                : spare == 0
                        ? "The store works, and stops if one more voter fails."
                        : count(spare, "voter") + " may fail.";
        List<String> warnings = new ArrayList<>();
        if (!waiting.isEmpty()) {
            // The store works here, so the trouble is another node's.
            warnings.add(waiting);
        }
        String quiet = group.path("quiet").path("text").asText();
        if (!quiet.isEmpty()) {
            warnings.add(Character.toUpperCase(quiet.charAt(0)) + quiet.substring(1));
        }
        silent.removeAll(dead);
        if (!silent.isEmpty()) {
            warnings.add("See why there is no answer from " + String.join(", ", silent) + ".");
        }
        group.path("autopilot").path("warnings").forEach(warning -> warnings.add(warning.asText()));
        return new Headline(warnings.isEmpty() ? OK : WARN, text, warnings);
    }

    private static String count(int number, String of) {
        return number + " " + of + (number == 1 ? "" : "s");
    }

    private static List<String> named(MembershipView view, MemberState state) {
        return view.members().stream()
                .filter(member -> member.state() == state)
                .map(Member::name)
                .toList();
    }

    ObjectNode toJson() {
        ObjectNode json =
                JsonNodeFactory.instance.objectNode().put("state", state).put("text", text);
        advice.forEach(json.putArray("advice")::add);
        return json;
    }
}
