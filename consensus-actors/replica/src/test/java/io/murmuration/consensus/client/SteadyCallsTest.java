package io.murmuration.consensus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A random client calls at a steady rate through an outage. Soon after, each call succeeds. */
class SteadyCallsTest {

    private static final List<String> ENDPOINTS = List.of("a", "b", "c");
    private static final int BEGIN_MILLIS = 2_000;
    private static final int SOON_MILLIS = 8_000;

    private enum Fault {
        NONE,
        NO_LEADER,
        SILENT,
        REFUSING
    }

    @Test
    void aClientRecoversWhateverItsDeadlineAndRoundTrip() {
        assertThat(LongStream.range(0, 500).filter(seed -> !recovers(seed)))
                .as("the seeds whose calls keep failing")
                .isEmpty();
    }

    private static boolean recovers(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int roundTrip = 10 * random.nextInt(1, 20);
        // A call may have to test whether a replica still refuses connections.
        int deadline = 2 * roundTrip + 20 + random.nextInt(random.nextBoolean() ? 300 : 3_000);
        int gap = 10 * random.nextInt(1, random.nextBoolean() ? 4 : 40);
        int end = BEGIN_MILLIS + random.nextInt(6_000);
        int kind = random.nextInt(4);
        Fault ofAll = Fault.values()[random.nextInt(4)];
        Fault ofFormer = Fault.values()[random.nextInt(4)];
        int former = random.nextInt(3);
        int next = (former + random.nextInt(1, 3)) % 3;
        ClientRig rig = new ClientRig(ClientSettings.DEFAULT.withFixedEndpoints(random.nextBoolean()), "a", "b", "c");
        boolean hasHints = random.nextBoolean();

        List<Long> judged = new ArrayList<>();
        int seen = 0;
        for (int millis = 0; millis < end + SOON_MILLIS + 2_000 + deadline; millis += 10) {
            if (millis % gap == 0 && millis < end + SOON_MILLIS + 2_000) {
                long call = call(rig, kind, rig.in(deadline));
                if (millis >= end + SOON_MILLIS) {
                    judged.add(call);
                }
            }
            rig.pass(10);
            String leader = ENDPOINTS.get(millis < BEGIN_MILLIS ? former : next);
            while (seen < rig.sent.size()
                    && rig.in(-roundTrip) - rig.sent.get(seen).atNanos() >= 0) {
                ClientRig.Sent sent = rig.sent.get(seen++);
                Fault fault =
                        sent.endpoint().equals(ENDPOINTS.get(former)) ? ofFormer : millis < end ? ofAll : Fault.NONE;
                if (millis < BEGIN_MILLIS || fault == Fault.NONE) {
                    answer(rig, sent, sent.endpoint().equals(leader), hasHints ? leader : "");
                } else if (fault == Fault.NO_LEADER) {
                    answer(rig, sent, false, "");
                } else if (fault == Fault.REFUSING) {
                    rig.core.lost(sent.endpoint(), true, "refused", rig.now);
                }
            }
        }
        return !judged.isEmpty() && rig.done.keySet().containsAll(judged);
    }

    private static long call(ClientRig rig, int kind, long deadline) {
        return switch (kind) {
            case 0 -> rig.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, deadline, rig.now);
            case 1 -> rig.core.query(new ReadMode.AtLeast(1), ClientRig.BODY, deadline, rig.now);
            case 2 -> rig.core.command(0, ClientRig.BODY, deadline, rig.now);
            default -> rig.core.command(ClientRig.BODY, deadline, rig.now);
        };
    }

    private static void answer(ClientRig rig, ClientRig.Sent sent, boolean leads, String hint) {
        boolean needsLeader =
                !(sent.request() instanceof Request.Query query && query.mode() instanceof ReadMode.AtLeast);
        if (needsLeader && !leads) {
            rig.answer(sent.endpoint(), new Response.NotLeader(sent.request().id(), 1, hint));
        } else if (sent.request() instanceof Request.KeepAlive keepAlive) {
            rig.renew(sent.endpoint(), keepAlive);
        } else {
            rig.answerDone(sent.endpoint(), sent);
        }
    }
}
