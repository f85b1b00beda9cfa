package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.Part;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says in one sentence whether a cluster is well, and what to do if not.
 *
 * @param state {@code ok}, {@code warn} if it works with less safety, {@code bad} if something does
 *     not work
 */
record Headline(String state, String text, List<String> advice) {

    private static final int MOST_TROUBLES = 5;
    private static final int MOST_NAMES = 5;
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
        // Without its arbiter, the store may have paused.
        return usual.isBad()
                ? new Headline(BAD, usual.text(), advice)
                : new Headline(WARN, "The arbiter does not work.", advice);
    }

    private static Headline ofCluster(MembershipView view, @Nullable JsonNode group) {
        if (view.members().isEmpty()) {
            return new Headline(
                    BAD, "This node has not joined the cluster yet.", List.of("Its log says what it waits for."));
        }
        Headline store = group == null ? null : ofStore(group, view);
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
        return store != null && store.state().equals(BAD) ? store : ofMembers(view, group, store);
    }

    /** Judges a cluster whose store works, or of whose store this node knows nothing. */
    private static Headline ofMembers(MembershipView view, @Nullable JsonNode group, @Nullable Headline store) {
        List<String> dead = failed(view);
        List<String> advice = new ArrayList<>(store == null ? List.of() : store.advice());
        List<String> stopped = view.live().stream()
                .filter(Part.STOPPED::isOf)
                .map(Member::name)
                .toList();
        if (!stopped.isEmpty()) {
            advice.add("Read in the log of " + listed(stopped) + " why consensus has stopped there.");
        }
        if (!dead.isEmpty()) {
            String names = listed(dead);
            advice.addAll(
                    0,
                    dead.stream()
                            .limit(MOST_NAMES)
                            .map(name -> restart(name, group))
                            .toList());
            return new Headline(
                    WARN, names + (dead.size() == 1 ? " has" : " have") + " failed. " + rest(store), advice);
        }
        List<String> suspects = named(view, MemberState.SUSPECT);
        if (!suspects.isEmpty()) {
            return new Headline(WARN, listed(suspects) + " may have failed: there is no sign of life.", advice);
        }
        if (!stopped.isEmpty()) {
            return new Headline(WARN, "Consensus has stopped on " + listed(stopped) + ". " + rest(store), advice);
        }
        if (store != null && store.state().equals(WARN)) {
            return store;
        }
        String other = view.live().stream()
                .filter(member -> group == null && NodeAdvertisement.of(member).isPresent())
                .map(Member::name)
                .findFirst()
                .orElse(null);
        if (other != null) {
            return new Headline(
                    WARN,
                    "The members are well. This node takes no part in the store, and cannot judge it.",
                    List.of("Ask one that does: murmuration status --node " + StuckWork.word(other)));
        }
        int alive = named(view, MemberState.ALIVE).size();
        return new Headline(OK, "All is well: " + count(alive, "member") + ". " + rest(store), advice);
    }

    /**
     * Returns the transient members that have failed. They never come back, and others replace
     * them.
     */
    static List<String> goneForGood(MembershipView view) {
        return view.members().stream()
                .filter(member -> member.state() == MemberState.DEAD && isTransient(member))
                .map(Member::name)
                .toList();
    }

    private static boolean isTransient(Member member) {
        return NodeAdvertisement.of(member)
                .filter(NodeAdvertisement::isTransient)
                .isPresent();
    }

    private static List<String> failed(MembershipView view) {
        return view.members().stream()
                .filter(member -> member.state() == MemberState.DEAD && !isTransient(member))
                .map(Member::name)
                .toList();
    }

    static boolean missesMembers(MembershipView view) {
        return !failed(view).isEmpty() || !named(view, MemberState.SUSPECT).isEmpty();
    }

    private static String listed(Collection<String> names) {
        return names.stream().limit(MOST_NAMES).collect(Collectors.joining(", "))
                + (names.size() > MOST_NAMES ? " and " + (names.size() - MOST_NAMES) + " more" : "");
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
        if (troubles.stream().anyMatch(trouble -> trouble.text().equals(StuckWork.NO_ANSWER))) {
            return new Headline(BAD, StuckWork.NO_ANSWER, all);
        }
        return new Headline(WARN, state.equals(OK) ? first : text.strip() + " " + first, all);
    }

    private static String restart(String node, @Nullable JsonNode group) {
        String seat = hasReplica(group, node) ? "murmuration raft remove " + StuckWork.word(node) + ", and " : "";
        return "Start " + node + " again. If it is gone for good: " + seat + "murmuration members --remove "
                + StuckWork.word(node);
    }

    private static boolean hasReplica(@Nullable JsonNode group, String node) {
        if (group != null) {
            for (JsonNode replica : group.path("replicas")) {
                if (node.equals(replica.path("node").asText())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static String rest(@Nullable Headline store) {
        return store == null ? "" : store.text();
    }

    private static Headline ofStore(JsonNode group, MembershipView view) {
        String waiting = group.path("waiting").asText();
        boolean hasLeader = !group.path("leader").asText().isEmpty();
        boolean works = group.path("quorum").asBoolean() && hasLeader;
        if (!waiting.isEmpty() && !works) {
            return new Headline(BAD, "This node has no store yet.", List.of("It waits: " + waiting));
        } else if (group.path("replicas").isEmpty()) {
            return new Headline(
                    BAD,
                    "No replica of the store has answered in time.",
                    List.of("They may be busy, stopped or out of reach: read their logs."));
        }
        int voters = 0;
        int answering = 0;
        TreeSet<String> silent = new TreeSet<>();
        for (JsonNode replica : group.path("replicas")) {
            boolean votes = !replica.path("role").asText().equals("learner");
            // One that the leader hears from is only slow to answer this node.
            boolean runs = replica.path("answers").asBoolean()
                    || (works
                            && replica.path("active").asBoolean()
                            && isAlive(view, replica.path("node").asText()));
            voters += votes ? 1 : 0;
            answering += votes && runs ? 1 : 0;
            if (!runs && (votes || !isGone(view, replica.path("node").asText()))) {
                silent.add(replica.path("node").asText());
            }
        }
        int majority = voters / 2 + 1;
        if (answering < majority || !hasLeader) {
            return withoutMajority(view, silent, majority + " of " + voters + " voters", works);
        }
        boolean hasArbiterVote =
                voters == 2 && group.path("autopilot").path("word").asText().contains("and an arbiter");
        int spare = answering - majority + (hasArbiterVote ? 1 : 0);
        List<String> warnings = warnings(group, view, silent);
        String text = voters == 1
                ? "The store has one voter: with three, it can lose one."
                : spare == 0
                        ? "The store works, and stops if one more voter fails."
                        : "The store can lose " + count(spare, "voter")
                                + (warnings.isEmpty() ? "." : ", but needs attention.");
        return new Headline(warnings.isEmpty() ? OK : WARN, text, warnings);
    }

    /** @param works whether a replica knows a leader that a majority follows */
    private static Headline withoutMajority(MembershipView view, Set<String> silent, String voters, boolean works) {
        List<String> running =
                silent.stream().filter(name -> isAlive(view, name)).toList();
        List<String> stopped = silent.stream()
                .filter(name -> !isAlive(view, name) && !isGone(view, name))
                .toList();
        List<String> advice = new ArrayList<>();
        String rule = voters + " must run and reach each other.";
        advice.add(stopped.isEmpty() ? rule : "Start " + listed(stopped) + ": " + rule);
        if (!running.isEmpty()) {
            advice.add("See why there is no answer from " + listed(running) + ", which may be busy.");
        }
        return works && running.size() == silent.size()
                ? new Headline(WARN, "Most voters of the store answer slowly.", advice.subList(1, advice.size()))
                : new Headline(BAD, NO_LEADER, advice);
    }

    private static List<String> warnings(JsonNode group, MembershipView view, Set<String> silent) {
        List<String> warnings = new ArrayList<>();
        if (!group.path("waiting").asText().isEmpty()) {
            // The store works here, so the trouble is another node's.
            warnings.add(group.path("waiting").asText());
        }
        String quiet = group.path("quiet").path("text").asText();
        if (!quiet.isEmpty()) {
            warnings.add(Character.toUpperCase(quiet.charAt(0)) + quiet.substring(1));
        }
        List<String> gone = silent.stream().filter(name -> isGone(view, name)).toList();
        if (!gone.isEmpty()) {
            warnings.add("The vote of " + listed(gone) + " goes to another instance, as soon as one runs.");
        }
        // The silence of a member that has failed needs no explanation.
        List<String> unexplained = silent.stream()
                .filter(name -> view.member(name)
                        .filter(member -> member.state() == MemberState.DEAD)
                        .isEmpty())
                .toList();
        if (!unexplained.isEmpty()) {
            warnings.add("See why there is no answer from " + listed(unexplained) + ".");
        }
        group.path("autopilot").path("warnings").forEach(warning -> warnings.add(warning.asText()));
        return warnings;
    }

    private static boolean isAlive(MembershipView view, String name) {
        return view.member(name)
                .filter(member -> member.state() == MemberState.ALIVE)
                .isPresent();
    }

    private static boolean isGone(MembershipView view, String name) {
        return view.member(name)
                .filter(member -> member.state() == MemberState.DEAD && isTransient(member))
                .isPresent();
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
