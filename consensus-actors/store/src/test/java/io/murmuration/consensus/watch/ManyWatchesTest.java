package io.murmuration.consensus.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Request.OpenWatch;
import io.murmuration.consensus.exchange.Response;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work for many watches, at two sizes. */
class ManyWatchesTest {

    private final WrittenHistory history = new WrittenHistory();
    private final Answers answers = new Answers();
    private final WatchHub hub = new WatchHub(history, answers, WatchLimits.DEFAULT);

    @ParameterizedTest
    @ValueSource(ints = {300, 3_000})
    void watchesOfKeysThatHaveNotChangedReadNoHistory(int watches) {
        write(watches);

        for (int id = 1; id <= watches; id++) {
            hub.open(1, new OpenWatch(id, single(id).from(id + 1)));
            work();
        }

        assertThat(history.read).isZero();
        assertThat(answers.texts()).hasSize(watches).allMatch(text -> text.endsWith(": progress " + watches));
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 3_000})
    void watchesOfOneKeyThatArriveOneByOneReadOnlyTheirOwnChanges(int watches) {
        write(watches);
        write(watches);

        for (int id = 1; id <= watches; id++) {
            hub.open(id, new OpenWatch(id, single(id).from(1)));
            work();
        }

        assertThat(history.read).isEqualTo(2L * watches);
        assertThat(hub.counts().told()).isEqualTo(2L * watches);
        assertThat(hub.counts().catchingUp()).isZero();
    }

    @Test
    void aWatchOfOneKeyGetsTheChangeOrDeletionAtItsFirstRevision() {
        write(2);
        history.delete("1/").commit();
        history.put("other", "").commit();

        hub.open(1, new OpenWatch(1, single(1).from(3)));
        hub.open(1, new OpenWatch(2, single(2).from(2)));
        work();

        assertThat(answers.texts()).containsExactlyInAnyOrder("1/1: 3[-1/] progress 4", "1/2: 2[2/=v] progress 4");
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, 30_000})
    void watchesThatArriveTogetherReadTheHistoryTogether(int watches) {
        write(watches);

        for (int id = 1; id <= watches; id++) {
            KeyRange range = KeyRange.prefix(Bytes.of(id + "/"));
            hub.open(id, new OpenWatch(id, WatchSpec.of(range).from(1 + id / 2)));
        }
        work();

        assertThat(history.read).isLessThan(20L * watches);
        assertThat(hub.counts().told()).isEqualTo(watches);
        assertThat(hub.counts().catchingUp()).isZero();
    }

    @Test
    void aWatchThatIsNearlyCurrentDoesNotWaitForOneThatIsFarBehind() {
        write(100_000);
        hub.open(
                1,
                new OpenWatch(
                        1, WatchSpec.of(KeyRange.prefix(Bytes.of("50000/"))).from(1)));
        hub.open(1, new OpenWatch(2, single(100_000).from(99_999)));

        hub.applied();
        hub.applied();

        assertThat(answers.texts()).containsExactly("1/2: 100000[100000/=v]");
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 10_000})
    void theQuietWatchesOfAConnectionShareOneMessage(int watches) {
        for (int id = 1; id <= watches; id++) {
            hub.open(id % 2, new OpenWatch(id, single(id), null, true));
        }
        hub.open(0, new OpenWatch(0, single(0)));
        answers.take();
        history.put("other", "").commit();
        work();

        for (int tick = 0; tick < WatchLimits.DEFAULT.progressTicks(); tick++) {
            hub.tick();
        }

        List<Answers.Answer> sent = answers.take();
        List<Response> told = new ArrayList<>();
        sent.forEach(answer -> ((Response.Watched) answer.response()).split(told::add));
        assertThat(sent)
                .as("one for each connection, and one for the watch of an older client")
                .hasSize(3);
        assertThat(told.stream().map(Response::id).distinct()).hasSize(watches + 1);
    }

    private void write(int keys) {
        for (int key = 1; key <= keys; key++) {
            history.put(key + "/", "v").commit();
        }
    }

    private static WatchSpec single(int key) {
        return WatchSpec.of(KeyRange.single(Bytes.of(key + "/")));
    }

    private void work() {
        while (hub.hasMore()) {
            hub.applied();
        }
    }

    @Test
    void aWatchForOneChangeGetsThatOrElseItsProgressWithTheNextTick() {
        write(2);
        hub.open(1, new OpenWatch(1, single(1).from(2).firstOnly(), null, true));
        hub.open(1, new OpenWatch(2, single(2).from(3).firstOnly(), null, true));
        work();
        history.put("1/", "granted").commit();
        work();
        assertThat(answers.texts()).containsExactly("1/1: 3[1/=granted] ended");

        hub.tick();

        assertThat(answers.texts()).containsExactly("1/2: progress 3");
    }
}
