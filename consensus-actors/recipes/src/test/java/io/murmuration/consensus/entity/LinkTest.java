package io.murmuration.consensus.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.entity.Link.Frame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a link puts on the network. That its items arrive is judged by {@code simulate actors}. */
class LinkTest {

    private static final int FRAME_BYTES = 100;

    private final List<Frame<Integer>> there = new ArrayList<>();
    private final List<Frame<Integer>> back = new ArrayList<>();
    private final Link<Integer> sender = new Link<>(1, FRAME_BYTES, there::add);
    private final Link<Integer> receiver = new Link<>(1, FRAME_BYTES, back::add);

    @BeforeEach
    void connect() {
        sender.probe();
        roundTrip();
    }

    private void roundTrip() {
        sender.flush();
        there.forEach(receiver::receive);
        there.clear();
        receiver.flush();
        back.forEach(sender::receive);
        back.clear();
    }

    @Test
    void itemsShareAFrameUpToItsSizeAndALargeOneTravelsAlone() {
        sender.addOwn(1, 50);
        sender.addOwn(2, 50);
        sender.addOwn(3, 1);
        sender.addOwn(4, 5 * FRAME_BYTES);
        sender.addOwn(5, 1);
        sender.flush();

        assertThat(there).map(Frame::items).containsExactly(List.of(1, 2), List.of(3), List.of(4), List.of(5));
    }

    @Test
    void framesBeyondTheWindowWaitForAnAcknowledgement() {
        for (int item = 0; item < Link.WINDOW + 3; item++) {
            sender.addOwn(item, FRAME_BYTES);
        }
        sender.flush();
        assertThat(there).hasSize(Link.WINDOW);
        assertThat(sender.hasRoom()).isFalse();

        roundTrip();
        sender.flush();

        assertThat(there).hasSize(3);
    }

    @Test
    void silenceRepeatsNoItemButAnEchoWithoutAnAcknowledgementDoes() {
        sender.addOwn(1, 1);
        sender.flush();
        there.clear();
        for (int tick = 0; tick < 10; tick++) {
            sender.tick();
            sender.flush();
        }
        assertThat(there).flatMap(Frame::items).isEmpty();
        assertThat(sender.isAnswering()).isFalse();

        roundTrip();

        assertThat(there).flatMap(Frame::items).containsExactly(1);
        assertThat(sender.isAnswering()).isTrue();
    }

    @Test
    void theAnswerToAQuestionFromBeforeADoubtDoesNotRemoveIt() {
        sender.probe();
        sender.flush();
        sender.doubt();
        roundTrip();
        assertThat(sender.isAnswering()).isFalse();

        sender.probe();
        roundTrip();

        assertThat(sender.isAnswering()).isTrue();
    }
}
