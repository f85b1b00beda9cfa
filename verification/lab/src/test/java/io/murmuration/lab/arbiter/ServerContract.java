package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.consensus.internal.arbiter.Arbiter;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What an arbiter behind a network does, too. */
abstract class ServerContract extends ArbiterContract {

    Relay relay;

    abstract int port();

    /** Creates the database or the bucket that later clients use. */
    abstract void createPlace(String place) throws Exception;

    abstract Arbiter connect(int port, String user);

    @Override
    void prepare(String place) throws Exception {
        relay = new Relay(port());
        createPlace(place);
    }

    @AfterEach
    void closeRelay() throws IOException {
        relay.close();
    }

    @Override
    Arbiter connect() {
        return connect(relay.port(), "test");
    }

    @Override
    void goAway() {
        relay.cut();
    }

    @Override
    void comeBack() {
        relay.heal();
    }

    @Test
    void aConnectionThatBrokeWhileItWasIdleFailsNoCall() throws IOException {
        String version = create("r", "a");
        relay.cut();
        relay.heal();

        assertThat(arbiter.swap("r", version, bytes("b"))).isPresent();
    }

    @Test
    void aSwapWithoutAnAnswerEndsAndDoesNoHarmWhenItArrivesLate() throws IOException {
        String version = create("r", "a");
        relay.stall();
        assertFails(arbiter, () -> arbiter.swap("r", version, bytes("late")));

        Arbiter direct = closedLater(connect(port(), "test"));
        assertThat(direct.swap("r", version, bytes("b"))).isPresent();
        relay.heal();
        await().atMost(Duration.ofSeconds(60)).until(relay::isIdle);

        assertThat(textOf("r")).isEqualTo("b");
    }

    @Test
    void theFirstCallToASilentServerEnds() {
        relay.stall();

        assertFails(arbiter, () -> arbiter.read("r"));
    }

    @Test
    void aDownloadThatBreaksIsNoShorterFile() throws IOException {
        arbiter.put("f", out -> out.write(random(LARGE)));
        relay.cutAfter(LARGE / 2);

        assertFails(arbiter, () -> contentOf("f"));
    }

    @Test
    void aRefusedLoginIsAFailureAndNoMissingRecord() {
        Arbiter stranger = closedLater(connect(port(), "stranger"));

        assertFails(stranger, () -> stranger.read("r"));
        assertFails(stranger, () -> stranger.swap("r", null, bytes("a")));
    }

    @Test
    void namesDifferByTheirCase() throws IOException {
        create("r", "small");
        create("R", "capital");

        assertThat(textOf("r")).isEqualTo("small");
    }
}
