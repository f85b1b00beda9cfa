package io.murmuration.lab.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.Simulation;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class NetworkTest {

    private record Word(String text) implements Message {}

    private final List<String> received = new ArrayList<>();
    private final Simulation simulation = new Simulation(1);
    private final Network network = started();

    private final class Listener extends Node {

        Listener(int id) {
            super(new Setup(id, 3, new SplittableRandom(id)));
        }

        @Override
        protected void receive(Stamped in) {
            received.add(in.from() + ">" + id + " " + ((Word) in.message()).text + " at " + now);
        }

        @Override
        protected void tick() {}
    }

    private static final class Blind implements Network.Observer {

        @Override
        public void message(Stamped stamped, int to, boolean arrived) {}

        @Override
        public void stepped(int id, List<Effect> effects) {}
    }

    private Network started() {
        Network started =
                new Network(simulation, List.of(new Listener(0), new Listener(1), new Listener(2)), new Blind());
        started.latency(5, 5);
        started.start();
        return started;
    }

    private void say(int from, int to, String text) {
        network.input(from, () -> network.node(from).send(to, new Word(text)));
        simulation.run(Duration.ofMillis(100));
    }

    @Test
    void allThatALiarSendsHasItsOwnName() {
        network.lie(1, new Liar() {
            @Override
            public Message instead(int to, Message honest) {
                return new Word("no");
            }

            @Override
            public void hear(Stamped in, BiConsumer<Integer, Message> send) {
                send.accept(2, in.message());
            }
        });

        say(1, 2, "yes");
        say(0, 1, "hello");

        assertThat(received).containsExactly("1>2 no at 5", "0>1 hello at 105", "1>2 hello at 110");
    }

    @Test
    void noModelAndNoLiarCanMakeAStamp() {
        assertThat(Stamped.class.getDeclaredConstructors()).noneMatch(each -> Modifier.isPublic(each.getModifiers()));
        assertThat(Stamped.class).isFinal();
    }

    @Test
    void messagesWaitForAPausedNodeAndAreLostWithACrashedOne() {
        network.pause(1);
        network.pause(2);
        say(0, 1, "kept");
        say(0, 2, "lost");

        network.crash(2);
        network.restart(2);
        network.resume(1);
        network.resume(2);

        assertThat(received).containsExactly("0>1 kept at 200");
    }

    @Test
    void aNodeSeesItsOwnClockAndHearsItselfAcrossAnyFault() {
        network.moveClock(0, 1_000);
        network.lose(1);

        say(0, 0, "me");
        say(0, 1, "you");

        assertThat(received).containsExactly("0>0 me at 1000");
        assertThat(network.messages()).isEqualTo(1);
    }
}
