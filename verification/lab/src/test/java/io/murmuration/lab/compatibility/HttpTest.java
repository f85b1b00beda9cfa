package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.lab.LabMain;
import io.murmuration.management.internal.http.ManagementApi;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.node.MetricSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A program that uses the management endpoint of an earlier release works with this one. */
@Tag("real-time")
@ExtendWith(LoneNode.Resolver.class)
@Tag("slow")
class HttpTest {

    private final Set<String> today = new ConcurrentSkipListSet<>();

    @Test
    void everyRouteAndFieldIsStillThere(LoneNode node, @TempDir Path folder) throws Exception {
        HttpAnswers http = new HttpAnswers(node.http(), today);
        http.askForRoutes();
        askTheNode(http);
        askAndAnswer(http, "disk", "/queries/answer?name=disk");
        askAndAnswer(http, "heat", "/queries/answer?name=heat&failed");
        String lease =
                http.ask("POST", "/leases?ttl_ms=3600000&id=abc").path("id").asText();
        askForKeys(http, lease);
        askForLeasesAndLocks(http, lease);
        askForElections(http, lease);
        askToStepDown(http, node);
        askForConfiguration(http);
        askForQueues(http);
        askForBarriersAndJobs(http);
        askForJobs(http, node);
        askForRollouts(http);
        askForServices(http);
        http.askForKindsOfMetrics();
        askForNumbers(http);
        askForUsers(http);
        askForTheGroup(http);
        askInTrouble();
        try (Murmuration west = FourthMilestone.west(folder.resolve("west"));
                Murmuration east = MilestoneData.open(folder.resolve("east"), FourthMilestone.link(west))) {
            FourthMilestone.write(east, west);
            askWithPortsAndSites(east);
        }
        noteMetricsOfKeys(folder);

        CompatibilityList.read("http.txt")
                .assertKept(
                        today,
                        "Programs read these: send the old name, type and status beside the new ones,"
                                + " and let the old route answer as before.");
    }

    private static void askTheNode(HttpAnswers http) {
        http.ask("PUT", "/tags", "{\"zone\":\"b\"}");
        http.ask("PUT", "/tags", "[]");
        http.ask("PUT", "/tags", " ".repeat(8_193));
        http.ask("GET", "/members");
        http.ask("PATCH", "/members");
        http.askFromAnotherSite();
        http.ask("GET", "/health/live");
        http.ask("GET", "/health/ready");
        http.ask("GET", "/health/ready?agreement");
        http.ask("GET", "/stats");
        http.ask("GET", "/rtt");
        http.ask("GET", "/rtt?to=alpha&from=alpha");
        http.ask("GET", "/rtt?to=nobody");
        http.ask("DELETE", "/members?name=alpha");
        http.ask("GET", "/backup");
        http.ask("GET", "/console");
        http.follow("/events?name=deploy", "event", () -> http.ask("POST", "/events?name=deploy&tag=zone=b", "v2"));
        http.ask("POST", "/queries?name=load&tag=zone=b&timeout_ms=60000");
        http.ask("POST", "/queries/answer?name=load&id=1");
        http.askForMetrics();
    }

    /** Serves one query of a topic, and answers it at {@code answer}. */
    private static void askAndAnswer(HttpAnswers http, String topic, String answer) {
        String serve = "/queries/serve?name=" + topic;
        CompletableFuture<Void> serving = new CompletableFuture<>();
        CompletableFuture<Void> asked = serving.thenRunAsync(
                () -> http.follow("POST", "/queries?timeout_ms=60000&name=" + topic, "answers", (event, data) -> {}));
        http.follow("POST", serve, "query", (event, data) -> {
            if (event.equals("serving")) {
                http.follow("POST", serve, "failed", (second, refusal) -> {});
                serving.complete(null);
            } else {
                http.ask("POST", answer + "&id=" + data.path("id").asText(), "full");
            }
        });
        asked.orTimeout(60, TimeUnit.SECONDS).join();
    }

    private static void askForNumbers(HttpAnswers http) {
        http.ask("POST", "/counters?name=visits&add=2");
        http.ask("PUT", "/counters?name=visits&value=5");
        http.ask("PUT", "/counters?name=visits&value=6&expected=5");
        http.ask("PUT", "/values?name=colour&if_absent", "red");
        http.ask("PUT", "/values?name=colour&expected=red", "green");
        http.ask("PUT", "/values?name=colour", "blue");
        http.ask("POST", "/ids?name=orders&count=10");
        http.ask("PUT", "/ids?name=orders&skip_to=100");
        for (String number : List.of("/counters%s?name=visits", "/values%s?name=colour", "/ids%s?name=orders")) {
            http.ask("GET", number.formatted(""));
            http.follow(number.formatted("/watch"), "value", () -> {});
            http.ask("DELETE", number.formatted(""));
        }
        http.ask("GET", "/values?name=colour");
        http.ask("DELETE", "/values?name=colour&expected=blue");
        String onePerDay = "/limits?name=mail&rate=1&period_ms=86400000&burst=1&permits=1";
        http.ask("POST", onePerDay);
        http.ask("POST", onePerDay);
    }

    private static void askForKeys(HttpAnswers http, String lease) {
        http.ask("PUT", "/kv?key=a/b&lease=" + lease, "hello");
        long again = http.ask("PUT", "/kv?key=a/b&prev", "hello again")
                .path("revision")
                .asLong();
        http.ask("PUT", "/kv?key=a/b&if_revision=0", "never");
        http.ask("PUT", "/kv?key=a/&sequential", "");
        http.ask("PUT", "/kv?key_base64=/w==&lease=" + lease, "x");
        http.ask("PUT", "/kv?key=c&lease=fff", "no such lease");
        http.ask("GET", "/kv?key=a&prefix&limit=1&descending&mode=linearizable");
        http.ask("GET", "/kv?all&mode=lease");
        http.ask("GET", "/kv?key=a&range_end=b&count_only&mode=stale&max_age_ms=60000");
        http.ask("GET", "/kv?key=a/b&keys_only&mode=at_least&at_least=" + again + "&revision=" + again);
        http.ask("GET", "/kv?key=a&revision=999999");
        http.ask("GET", "/kv?key=a&mode=fresh");
        http.ask("GET", "/kv/children?path=a");
        http.ask("GET", "/kv/status");
        http.ask("DELETE", "/kv/counters?prefix=a/");
        http.ask("POST", "/kv/txn", """
                {"if":   [{"key": "t", "target": "version", "op": "=", "value": 0},
                          {"key": "t", "prefix": true, "target": "create", "op": "<", "value": 1},
                          {"key": "t", "range_end": "u", "target": "mod", "op": "<", "value": 1},
                          {"key": "a/b", "target": "value", "op": "!=", "value": "x"},
                          {"key": "a/b", "target": "lease", "op": "=", "value": "0"}],
                 "then": [{"put": {"key": "t", "value": "1", "lease": "abc", "prev": true}},
                          {"put": {"key_base64": "/w==", "value_base64": "/w==", "prev": true}},
                          {"put": {"key": "t", "value": "1", "sequential": true}},
                          {"get": {"key": "a", "prefix": true, "revision": 0, "limit": 9, "keys_only": false,
                                   "count_only": false, "descending": false}},
                          {"get": {"key": "a", "range_end": "b"}},
                          {"delete": {"key": "a/b", "prev": true}},
                          {"delete": {"key": "u", "prefix": true}},
                          {"delete": {"key": "u", "range_end": "v"}}],
                 "else": [{"get": {"key": "t"}}]}""");
        http.ask("GET", "/kv?all");
        http.ask("DELETE", "/kv?key=a&prefix&prev");
        http.follow("/kv/watch?key=a&prefix&glob=a/*&prev&once&revision=" + again, "ended", () -> {});
        http.follow("/kv/watch?all&no_puts&once&revision=" + again, "ended", () -> {});
        http.ask("POST", "/kv/compact?revision=" + (again + 1));
        http.follow("/kv/watch?key=a&range_end=b&no_deletes&revision=" + again, "compacted", () -> {});
        http.ask("GET", "/kv?key=a&revision=" + again);
    }

    private static void askForLeasesAndLocks(HttpAnswers http, String lease) {
        http.ask("GET", "/leases");
        http.ask("GET", "/leases?id=" + lease);
        http.ask("POST", "/leases/keep-alive?id=" + lease);
        http.ask("POST", "/leases/keep-alive?id=fff");
        String mine = "&lease=" + lease + "&owner=";
        http.ask(
                "POST", "/locks?name=tape&name=disk&mode=exclusive&hold_ms=3600000&delay_ms=1&holder=ann" + mine + "a");
        http.ask("POST", "/locks?name=tape&wait" + mine + "b");
        http.ask("POST", "/locks?name=tape" + mine + "c");
        http.ask("POST", "/locks?name=book&mode=shared" + mine + "a");
        http.ask("POST", "/locks?name=seats&mode=permits&permits=1&limit=2" + mine + "a");
        http.ask("POST", "/locks?name=seats&mode=shared" + mine + "a");
        http.ask("GET", "/locks");
        http.ask("GET", "/locks?name=tape");
        http.ask("GET", "/locks/waits");
        http.ask("DELETE", "/locks?name=book&token=0" + mine + "a");
        http.ask("DELETE", "/locks?name=tape&token=1" + mine + "a");
    }

    private static void askForElections(HttpAnswers http, String lease) {
        String mine = "&lease=" + lease + "&owner=a";
        http.ask("POST", "/elections?name=cron&priority=1&value=here&holder=ann" + mine);
        http.ask("POST", "/elections?name=cron&owner=b&lease=" + lease);
        http.ask("GET", "/elections");
        http.ask("GET", "/elections?name=cron");
        http.ask("PUT", "/elections?name=cron&value=there&epoch=0" + mine);
        http.ask("PUT", "/elections?name=cron&value=there&epoch=1" + mine);
        http.ask("POST", "/elections/resign?name=cron");
        http.ask("POST", "/singletons/hand-over?name=billing");
        http.ask("DELETE", "/leases?id=" + lease);
    }

    private static void askToStepDown(HttpAnswers http, LoneNode node) {
        CountDownLatch runs = new CountDownLatch(2);
        Coordination coordination = node.process().coordination().orElseThrow();
        Coordination.Leading leading = coordination.lead("night", leadership -> runs.countDown());
        coordination.singleton(SingletonWorker.of("invoices", String.class, token -> {
            runs.countDown();
            return Behaviors.empty();
        }));
        try {
            assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
            http.ask("POST", "/elections/resign?name=night");
            http.ask("POST", "/singletons/hand-over?name=invoices");
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } finally {
            leading.close();
        }
    }

    private static void askForConfiguration(HttpAnswers http) {
        http.ask("POST", "/config", """
                {"who": "ann", "keep": 2, "edits": [
                  {"name": "limits", "content": "max=3", "if_version": 0},
                  {"name": "logo", "content_base64": "/w=="}]}""");
        http.ask("GET", "/config?prefix=");
        http.follow("/config/watch?prefix=", "changed", () -> http.ask("POST", "/config", """
                {"edits": [{"name": "limits", "restore": 1}, {"name": "logo", "remove": true}]}"""));
        http.follow("/config/watch?name=limits", "current", () -> {});
        http.ask("GET", "/config?name=limits");
        http.ask("GET", "/config?name=limits&version=1");
        http.ask("GET", "/config/history?name=limits");
        http.ask("POST", "/config", "{\"edits\": [{\"name\": \"limits\", \"content\": \"\", \"if_version\": 9}]}");
        http.ask("POST", "/config", "{\"edits\": [{\"name\": \"limits\", \"restore\": 9}]}");
        http.ask("POST", "/config", "{}");
    }

    private static void askForQueues(HttpAnswers http) {
        http.ask("POST", "/queues", """
                {"name": "letters", "items": [
                  {"content": "hello", "priority": 1, "delay_ms": 0}, {"content_base64": "/w=="}]}""");
        http.ask("GET", "/queues");
        http.ask("GET", "/queues?name=letters");
        String taken = http.ask("POST", "/queues/take?name=letters&wait_ms=10000&claim_ms=600000")
                .path("item")
                .path("id")
                .asText();
        http.ask("POST", "/queues/extend?claim_ms=600000&id=" + taken);
        http.ask("POST", "/queues/acknowledge?id=" + taken);
        http.ask("POST", "/queues/acknowledge?id=" + taken);
        taken = http.ask("POST", "/queues/take?name=letters&wait_ms=10000")
                .path("item")
                .path("id")
                .asText();
        http.ask("POST", "/queues/retry?delay_ms=3600000&id=" + taken);
        http.ask("POST", "/queues/take?name=letters");
        http.ask("GET", "/queues/dead?name=letters&limit=9");
        http.ask("POST", "/queues/dead?name=letters");
        http.ask("DELETE", "/queues/dead?name=letters");
    }

    private static void askForBarriersAndJobs(HttpAnswers http) {
        http.ask("POST", "/barriers/wait?name=start&parties=1&timeout_ms=60000");
        http.ask("GET", "/latches?name=ready&count=1");
        http.follow("/latches/wait?name=ready&timeout_ms=1", "failed", () -> {});
        http.ask("POST", "/latches?name=ready&count=1&by=1");
        http.follow("/latches/wait?name=ready", "open", () -> {});
        http.ask("DELETE", "/latches?name=ready");
        http.ask("POST", "/barriers/leave?id=1&timeout_ms=60000");
        http.follow("POST", "/barriers/enter?name=work&parties=1&timeout_ms=60000", "complete", (event, data) -> {
            if (event.equals("inside")) {
                http.ask("POST", "/barriers/leave?id=" + data.path("id").asText());
            }
        });
    }

    private static void askForJobs(HttpAnswers http, LoneNode node) {
        CountDownLatch runs = new CountDownLatch(2); // The first has finished when the second begins.
        Coordination coordination = node.process().coordination().orElseThrow();
        Coordination.Leading job = coordination.every("compatibility", Duration.ofMillis(100), run -> runs.countDown());
        try {
            assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
            http.ask("GET", "/jobs");
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } finally {
            job.close();
        }
        http.ask("DELETE", "/jobs?name=compatibility");
    }

    private static void askForRollouts(HttpAnswers http) {
        http.ask("POST", "/config", "{\"edits\": [{\"name\": \"rates\", \"content\": \"eur = 1\"}]}");
        String start = """
                {"who": "ann", "target": {"percent": 100}, "edits": [{"name": "rates", "content": "eur = 2"}]}""";
        String name = http.ask("POST", "/config/rollouts", start).path("name").asText();
        http.ask("PUT", "/config/rollouts", "{\"name\": \"" + name + "\", \"target\": {\"tag\": {\"zone\": \"b\"}}}");
        http.ask("PUT", "/config/rollouts", "{\"name\": \"" + name + "\", \"target\": {\"nodes\": [\"alpha\"]}}");
        http.ask("GET", "/config/rollouts");
        http.ask("POST", "/config/rollouts/promote?name=" + name + "&who=ann");
        http.ask("GET", "/config/diff?name=rates&from=1&to=2");
        String other = http.ask("POST", "/config/rollouts", start).path("name").asText();
        http.ask("DELETE", "/config/rollouts?name=" + other);
    }

    private static void askForServices(HttpAnswers http) {
        String service = "/services?name=billing";
        String instance = service + "&port=9001&id=one";
        String id = http.ask("POST", instance + "&address=127.0.0.1&meta=zone=b&health=passing&tag=blue")
                .path("id")
                .asText();
        http.ask("POST", instance + "&address=127.0.0.1&if_absent");
        http.ask("GET", "/services");
        http.ask("GET", "/services/prometheus?name=billing&tag=blue");
        http.ask("GET", "/sites");
        http.ask("GET", service);
        http.ask("PUT", service + "&health=warning&reason=slow&id=" + id);
        // The first watch reads the store. Later ones begin with this node's copy, which may lag.
        http.follow("/services/watch?name=billing", "instances", () -> {});
        String maintenance = "/services/maintenance?name=billing&id=" + id;
        http.ask("PUT", maintenance + "&reason=repair");
        http.ask("GET", service);
        http.follow("/services/watch?name=billing", "instances", () -> {});
        http.ask("DELETE", maintenance);
        http.ask("DELETE", maintenance);
        http.follow("/services/watch?name=billing", "instances", () -> {});
        http.ask("DELETE", service + "&id=" + id);
        http.ask("DELETE", service + "&id=" + id);
    }

    private static void askForUsers(HttpAnswers http) {
        http.ask("POST", "/roles?name=billing&what=key&of=/shop/&read");
        http.ask("POST", "/roles?name=billing&what=lock&of=shop/&read&write");
        http.ask("GET", "/roles");
        http.ask("POST", "/users?name=ann&role=billing");
        http.ask("POST", "/users?name=ann&role=nobody");
        http.ask("PUT", "/users/password?name=ann", "correct horse");
        http.ask("POST", "/login?name=ann", "correct horse");
        http.ask("POST", "/users/password?name=ann", "{\"present\":\"correct horse\",\"next\":\"another horse\"}");
        http.ask("POST", "/login?name=ann", "battery staple");
        http.ask("GET", "/login");
        http.ask("DELETE", "/login");
        String id = http.ask("POST", "/users/tokens?name=ann").path("id").asText();
        http.ask("GET", "/users");
        http.ask("DELETE", "/users/tokens?id=" + id);
        http.ask("DELETE", "/users/tokens?id=" + id);
        http.ask("DELETE", "/users?name=ann&role=billing");
        http.ask("DELETE", "/users?name=ann");
        http.ask("DELETE", "/roles?name=billing&what=key&of=/shop/");
        http.ask("DELETE", "/roles?name=billing");
    }

    private static void askForTheGroup(HttpAnswers http) {
        http.ask("GET", "/raft");
        http.ask("GET", "/raft/autopilot");
        http.ask("POST", "/raft/autopilot/pause?why=test");
        http.ask("POST", "/raft/autopilot/resume");
        http.ask("GET", "/raft/quiet");
        http.ask("POST", "/raft/quiet/end");
        http.ask("POST", "/raft/transfer?node=alpha");
        http.ask("POST", "/raft/add?node=alpha");
        http.ask("POST", "/raft/promote?node=alpha");
        http.ask("POST", "/raft/remove?node=alpha");
        http.ask("POST", "/raft/decommission?node=nobody");
        http.ask("POST", "/raft/recover");
        http.ask("POST", "/raft/recover?force=true");
    }

    /** Asks a node that has ports, a linked site, entities and a lock on a tree. */
    private void askWithPortsAndSites(Murmuration node) {
        HttpAnswers http = new HttpAnswers(FourthMilestone.http(node), today);
        http.ask("GET", "/raft");
        http.ask("GET", "/sites");
        http.ask("GET", "/entities?name=cart&id=ann");
        MilestoneData.get(node.coordination().locks().tree("tenant/8").read().tryAcquire());
        http.ask("GET", "/locks?name=tenant/");
        http.ask("GET", "/services?name=web");
        http.ask("POST", "/roles?name=apps&what=zookeeper&read&write");
        http.ask("POST", "/counters?name=visits");
        http.ask("GET", "/counters/list?prefix=v&limit=9");
        askForWhatTheNodeUses(http, node);
        askForDurableTopics(http, node.coordination().topic("news"));
        // The leader reads the figures of the store once in some seconds.
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> http.askForLabelsOfMetrics().contains("murmuration_subscriber_lag{"));
        http.askForKindsOfMetrics();
    }

    private static void askForWhatTheNodeUses(HttpAnswers http, Murmuration node) {
        http.ask("POST", "/limits?name=mail&rate=1");
        http.ask("GET", "/limits");
        node.membership().cache("prices", Duration.ofHours(1), new ConcurrentHashMap<>());
        http.ask("GET", "/caches");
        node.membership().topic("deploy").subscribe(message -> {});
        http.ask("GET", "/events/topics");
        node.membership().shared().counter("requests").increment();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> !http.ask("GET", "/shared").path("names").isEmpty());
    }

    private static void askForDurableTopics(HttpAnswers http, DurableTopic news) {
        MilestoneData.get(news.publish("unreadable"));
        news.subscribe("reader", DurableTopic.Start.oldest(), message -> {
            throw new IOException("planted");
        });
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> http.ask("GET", "/topics?name=news")
                                .at("/topics/0/subscribers/0/failures")
                                .asInt()
                        > 0);
        http.ask("POST", "/topics/skip?name=news&subscriber=reader");
    }

    /** Only a node with keys has these metrics. They are read without its endpoint. */
    private void noteMetricsOfKeys(Path folder) throws InterruptedException {
        assertThat(LabMain.commandLine().execute("keys", "shop", "--shared", "--out=" + folder))
                .isZero();
        Map<String, Object> keys = Map.of("murmuration.security.keys", "" + folder.resolve("shared.keys"));
        try (Murmuration node = MilestoneData.open(folder.resolve("secured"), keys)) {
            for (Metric metric :
                    MilestoneData.get(MetricSource.of(node.system()).read())) {
                today.add("GET /metrics " + metric.name() + " "
                        + metric.kind().name().toLowerCase(Locale.ROOT));
            }
        }
    }

    /** Records the responses that a healthy one-node cluster never sends. */
    private void askInTrouble() throws IOException {
        TroubledNode node = new TroubledNode(CoordinationException.refused(Reason.UNAVAILABLE, "the node stops"));
        try (ManagementApi api = serve(node, 32)) {
            HttpAnswers http = new HttpAnswers(base(api), today);
            http.ask("GET", "/members");
            http.ask("GET", "/health/ready");
            http.ask("POST", "/leave");
            http.ask("GET", "/raft");
            http.ask("GET", "/raft/autopilot");
            http.ask("POST", "/raft/remove?node=beta");
            http.follow("/members/events", "superseded", () -> {});
            http.follow("/kv/watch?key=a", "ended", () -> {});
            node.failure = CoordinationException.refused(Reason.UNSUPPORTED, "the node stops");
            http.follow("/config/watch?prefix=a", "ended", () -> {});
            for (Reason reason : Reason.values()) {
                node.failure = new CoordinationException(Outcome.NOT_DONE, reason, "what to do", 7);
                http.ask("GET", "/kv/status");
            }
            for (Outcome outcome : Outcome.values()) {
                node.failure = new CoordinationException(outcome, Reason.NO_QUORUM, "what to do", 7);
                http.ask("GET", "/kv/status");
            }
        }
        try (ManagementApi api = serve(node, 1)) {
            HttpAnswers http = new HttpAnswers(base(api), today);
            http.follow("/members/events", "up", () -> http.ask("GET", "/members/events"));
        }
    }

    static ManagementApi serve(TroubledNode node, int streams) throws IOException {
        InetSocketAddress anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return ManagementApi.start(
                node, new ManagementApi.Settings(anywhere, false, List.of(), streams, Duration.ofSeconds(15)));
    }

    private static String base(ManagementApi api) {
        return "http://127.0.0.1:" + api.address().getPort();
    }
}
