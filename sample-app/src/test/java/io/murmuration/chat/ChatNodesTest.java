package io.murmuration.chat;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.member.Address;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real nodes in one process, over real sockets; every wait is for a line on a screen. */
@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ChatNodesTest {

    private record Person(RecordingScreen screen, ChatNode node) {

        void says(String line) {
            node.type(Input.parse(line));
        }

        void sees(String line) throws InterruptedException {
            screen.awaitLine(line::equals);
        }
    }

    private static final int EACH = 10;

    private final Map<String, Person> people = new LinkedHashMap<>();
    private final List<Address> seeds = new ArrayList<>();

    @AfterEach
    void everyoneLeaves() throws Exception {
        List<Person> all = List.copyOf(people.values());
        all.forEach(person -> person.node().leave());
        for (Person person : all) {
            person.node().ended().toCompletableFuture().get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void theDeathOfARoomsOwnerLosesNothingThatWasSeenAndAllScreensHaveTheSameOrder() throws Exception {
        Person alice = comes("alice", "alice", 3);
        comes("bob", "bob", 3);
        comes("carol", "carol", 3);
        alice.screen().awaitLine(event("Joined"));
        comes("dave", "dave", 0);
        Person erin = comes("erin", "erin", 0);
        everyPersonSays("before");
        String owner = erin.screen().await(said(5 * EACH)).stream()
                .filter(event("Message"))
                .map(line -> line.replaceAll(".*\"owner\":\"(\\w+)\".*", "$1"))
                .findFirst()
                .orElseThrow();

        everyPersonSays("meanwhile");
        Person killed = taken(owner);
        killed.node().system().terminate();
        everyPersonSays("after");

        List<String> order = List.of();
        for (Person person : people.values()) {
            person.screen().await(lines -> theirs(person, owner).size() == 4 * 3 * EACH);
            person.screen().awaitLine(event("MemberFailed").and(line -> line.contains("\"node\":\"" + owner)));
            List<String> seen = person.screen().said();
            assertThat(seen).doesNotHaveDuplicates();
            order = seen.size() > order.size() ? seen : order;
        }
        for (Person person : people.values()) {
            assertThat(order).startsWith(person.screen().said().toArray(String[]::new));
        }
        assertThat(order)
                .as("the one that died saw nothing that others do not see")
                .startsWith(killed.screen().said().toArray(String[]::new));
        for (String name : people.keySet()) {
            assertThat(order).containsSubsequence(lines(name, "before", "meanwhile", "after"));
        }
    }

    private void everyPersonSays(String when) {
        for (int i = 0; i < EACH; i++) {
            for (Person person : people.values()) {
                person.says(when + " " + i);
            }
        }
    }

    private static List<String> lines(String name, String... times) {
        List<String> lines = new ArrayList<>();
        for (String when : times) {
            for (int i = 0; i < EACH; i++) {
                lines.add("[lobby] " + name + ": " + when + " " + i);
            }
        }
        return lines;
    }

    /** Returns what a person's screen shows of others than the one named. */
    private static List<String> theirs(Person person, String without) {
        return person.screen().said().stream()
                .filter(line -> !line.startsWith("[lobby] " + without + ":"))
                .toList();
    }

    @Test
    void aLatecomerIsShownTheHistoryAlsoWhenThoseWhoSaidItHaveLeft() throws Exception {
        Person alice = comes("alice");
        alice.says("one");
        alice.sees("[lobby] alice: one");
        Person bob = comes("bob");
        bob.sees("[lobby] alice: one (earlier)");
        bob.says("two");
        alice.sees("[lobby] bob: two");

        goes("alice");
        bob.sees("* alice has left");
        bob.says("three");
        bob.sees("[lobby] bob: three");
        Person again = comes("alice");
        again.sees("[lobby] bob: three (earlier)");
        again.says("four");
        bob.sees("[lobby] alice: four");

        List<String> everything =
                List.of("[lobby] alice: one", "[lobby] bob: two", "[lobby] bob: three", "[lobby] alice: four");
        again.sees("[lobby] alice: four");
        assertThat(bob.screen().said()).isEqualTo(everything);
        assertThat(again.screen().said()).isEqualTo(everything);
    }

    @Test
    void aNickIsForOneAndTopicsChangeForAll() throws Exception {
        Person alice = comes("alice");
        alice.screen()
                .awaitLine(line -> line.startsWith("* the host says: welcome, alice! I run on alice under token "));
        Person other = comes("n2", "alice", 0);
        other.screen().awaitLine(line -> line.startsWith("! the nick alice is taken by alice; your nick is n2 until"));
        other.says("hello");
        alice.sees("[lobby] n2: hello");

        alice.says("/topic starlings");
        other.sees("* #lobby has the topic: starlings; #lobby is moderated by alice (set by alice)");
        other.says("/topic crows");
        other.sees("! only a moderator can do that: #lobby is moderated by alice");
        alice.says("/topic starlings, and more");
        alice.says("/mod n2");
        other.sees("* #lobby is moderated by alice and n2 (set by alice)");
        other.says("/topic crows");
        alice.sees("* #lobby has the topic: crows (set by n2)");

        alice.says("/nick eve");
        other.sees("* your nick is now alice");
        other.says("it is me");
        alice.sees("[lobby] alice@n2: it is me");
    }

    @Test
    void privateMessagesAndOtherRoomsAreNotForEveryone() throws Exception {
        Person alice = comes("alice");
        Person bob = comes("bob");
        alice.screen().awaitLine(inRoom("alice", "bob"));

        alice.says("/msg bob psst");
        bob.sees("[private] alice: psst");
        alice.sees("[private] to bob: psst");
        alice.says("/msg nobody psst");
        alice.sees("! no member is called nobody: /nodes lists all members");

        bob.says("/join den");
        alice.sees("* bob is now in #den");
        bob.says("hello, den");
        bob.sees("[den] bob: hello, den");
        alice.says("/rooms");
        alice.sees("#den: bob");
        alice.says("/join den");
        alice.sees("[den] bob: hello, den (earlier)");
        assertThat(alice.screen().said()).containsOnlyOnce("[den] bob: hello, den");
    }

    private Person comes(String name) throws Exception {
        return comes(name, name, people.isEmpty() ? 1 : 0);
    }

    private Person comes(String name, String nick, int founders) throws Exception {
        int port;
        try (DatagramSocket probe = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            port = probe.getLocalPort();
        }
        ChatSettings settings =
                new ChatSettings(name, nick, "lobby", "test", "127.0.0.1", port, seeds, "fast", founders, 0, "auto");
        seeds.add(new Address("127.0.0.1", port));
        RecordingScreen screen = new RecordingScreen();
        Person person = new Person(screen, ChatNode.start(settings, screen));
        people.put(name, person);
        person.node().join().toCompletableFuture().get(60, TimeUnit.SECONDS);
        return person;
    }

    private void goes(String name) throws Exception {
        taken(name).node().leave().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private Person taken(String name) {
        return Objects.requireNonNull(people.remove(name), name);
    }

    private static Predicate<String> event(String type) {
        return line -> line.contains("\"type\":\"" + type + "\"");
    }

    private static Predicate<List<String>> said(int count) {
        return lines -> lines.stream().filter(event("Message")).count() >= count;
    }

    private static Predicate<String> inRoom(String... names) {
        String nodes = "\"nodes\":[\"" + String.join("\",\"", names) + "\"]";
        return line -> line.contains("\"RoomMembers\"") && line.contains(nodes);
    }
}
