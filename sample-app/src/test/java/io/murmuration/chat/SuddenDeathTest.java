package io.murmuration.chat;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.membership.member.MemberState;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Any node of five may be killed while people talk. A moment before, what it says or what it should
 * hear is lost: so it dies with messages that are half done, and those are the ones that could be
 * lost or come twice.
 */
@Tag("real-time")
@Tag("faults")
class SuddenDeathTest {

    /** What a node is to the others when it dies. */
    private enum Role {
        OWNER_OF_THE_ROOM,
        LEADER,
        OTHER_VOTER,
        NEITHER
    }

    /** What is lost on the way from it or to it before it dies. */
    private enum Before {
        MUTE,
        DEAF
    }

    private record Person(Node node, RecordingScreen screen, ActorRef<ChatActor.Command> chat) {

        void says(String text) {
            chat.tell(new ChatActor.Typed(Input.parse(text)));
        }

        String name() {
            return node.name();
        }

        /** Returns how many lines of others than {@code silent} are on the screen. */
        long linesWithout(Person silent) {
            return screen.said().stream()
                    .filter(line -> !line.startsWith("[lobby] " + silent.name() + ":"))
                    .count();
        }
    }

    private static final int NODES = 5;
    private static final int EACH = 5;

    /** Long enough for what was said to be sent again, too short for another owner of the room. */
    private static final Duration HALF_DONE = Duration.ofMillis(600);

    @Test
    void theChatOutlivesTheOwnerOfTheRoom() {
        dies(Role.OWNER_OF_THE_ROOM);
    }

    @Test
    void theChatOutlivesTheLeaderOfTheVoters() {
        dies(Role.LEADER);
    }

    @Test
    void theChatOutlivesAnotherVoter() {
        dies(Role.OTHER_VOTER);
    }

    @Test
    void theChatOutlivesOneWhoNeitherVotesNorOwnsTheRoom() {
        dies(Role.NEITHER);
    }

    private static void dies(Role role) {
        for (Before before : Before.values()) {
            String chat = "include classpath(\"io/murmuration/chat/chat.conf\")";
            try (Cluster cluster = Cluster.start(new ClusterSettings(NODES, 1, chat))) {
                new Chat(cluster).goesOnWhenOneDies(role, before);
            }
        }
    }

    private static final class Chat {

        private final Cluster cluster;
        private final List<Person> people;

        Chat(Cluster cluster) {
            this.cluster = cluster;
            people = cluster.nodes().stream().map(Chat::comes).toList();
        }

        private static Person comes(Node node) {
            RecordingScreen screen = new RecordingScreen();
            ChatSettings settings = new ChatSettings(
                    node.name(), node.name(), "lobby", "test", "127.0.0.1", 0, List.of(), "lan", 0, 0, "auto");
            ActorRef<ChatActor.Command> chat =
                    node.spawn(ChatActor.create(settings, screen, new AtomicBoolean()), "chat");
            chat.tell(new ChatActor.Begin(node.membership()));
            return new Person(node, screen, chat);
        }

        void goesOnWhenOneDies(Role role, Before before) {
            cluster.await("three of them vote", () -> roles().size() == 3);
            allSay(people, "first");
            cluster.await(
                    "all see it",
                    () -> people.stream().allMatch(one -> one.screen().said().size() == NODES * EACH));
            Person dying = who(role);
            List<Person> others =
                    people.stream().filter(one -> !one.equals(dying)).toList();

            for (Person other : others) {
                if (before == Before.MUTE) {
                    cluster.faults().cutOneWay(dying.node(), other.node());
                } else {
                    cluster.faults().cutOneWay(other.node(), dying.node());
                }
            }
            allSay(people, "meanwhile");
            cluster.time().advance(HALF_DONE);
            cluster.faults().crash(dying.node());
            allSay(others, "after");

            cluster.await(
                    role + " is dead, and all is said",
                    () -> others.stream()
                            .allMatch(one -> one.linesWithout(dying) >= 4 * 3 * EACH && holdsDead(one, dying)));
            List<String> order = others.get(0).screen().said();
            assertThat(order)
                    .doesNotHaveDuplicates()
                    .startsWith(dying.screen().said().toArray(String[]::new));
            assertThat(others).allSatisfy(one -> assertThat(one.screen().said()).isEqualTo(order));
            assertThat(others).allSatisfy(one -> assertThat(order).containsSubsequence(lines(one)));
        }

        private static void allSay(List<Person> people, String when) {
            for (int i = 0; i < EACH; i++) {
                for (Person person : people) {
                    person.says(when + " " + i);
                }
            }
        }

        private static List<String> lines(Person person) {
            List<String> lines = new ArrayList<>();
            for (String when : List.of("first", "meanwhile", "after")) {
                for (int i = 0; i < EACH; i++) {
                    lines.add("[lobby] " + person.name() + ": " + when + " " + i);
                }
            }
            return lines;
        }

        private static boolean holdsDead(Person one, Person other) {
            return one.node()
                            .membership()
                            .view()
                            .member(other.name())
                            .orElseThrow()
                            .state()
                    == MemberState.DEAD;
        }

        /** Returns the voters by name, and which of them leads. */
        private Map<String, String> roles() {
            return cluster.await(cluster.leader().coordination().admin().status()).replicas().stream()
                    .filter(replica -> !replica.role().equals("learner"))
                    .collect(Collectors.toMap(
                            replica -> replica.address().node(), ReplicaStatus::role, (a, b) -> a, TreeMap::new));
        }

        private Person who(Role role) {
            String owner = people.get(0).screen().owner();
            Map<String, String> voters = roles();
            return people.stream()
                    .filter(one -> {
                        String voter = voters.getOrDefault(one.name(), "");
                        boolean owns = one.name().equals(owner);
                        return switch (role) {
                            case OWNER_OF_THE_ROOM -> owns;
                            case LEADER -> voter.equals("leader");
                            case OTHER_VOTER -> voter.equals("voter") && !owns;
                            case NEITHER -> voter.isEmpty() && !owns;
                        };
                    })
                    .findFirst()
                    .orElseThrow();
        }
    }
}
