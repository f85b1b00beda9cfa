package io.murmuration.lab.compatibility;

import io.murmuration.consensus.Murmuration;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client that uses Consul's port of an earlier release finds its routes, fields and headers at
 * this one. {@code ConsulConformanceTest} checks what they answer.
 */
@Tag("real-time")
class ConsulApiTest {

    private final Set<String> today = new TreeSet<>();

    @Test
    void everyRouteAndFieldIsStillThere(@TempDir Path folder) throws Exception {
        try (Murmuration node = MilestoneData.open(folder.resolve("data"))) {
            HttpAnswers consul = FourthMilestone.consul(node, today);
            register(consul);
            lookUp(consul);
            change(consul, FourthMilestone.consulPort(node));
            askForKeys(consul);
        }

        CompatibilityList.read("consul.txt").assertKept(today, "Clients of Consul use these: keep them working.");
    }

    private static void register(HttpAnswers consul) {
        consul.ask("PUT", "/v1/agent/service/register?replace-existing-checks", """
                {"ID": "one", "Name": "web", "Address": "10.0.0.1", "Port": 80, "Tags": ["blue"],
                 "Meta": {"zone": "b"}, "Weights": {"Passing": 2, "Warning": 1}, "EnableTagOverride": true,
                 "TaggedAddresses": {"lan": {"Address": "10.0.0.1", "Port": 80}},
                 "Check": {"CheckID": "alive", "Name": "alive", "Notes": "a note", "TTL": "1h", "Status": "passing",
                           "DeregisterCriticalServiceAfter": "1h"},
                 "Checks": [{"TTL": "1h", "Status": "passing"}]}""");
    }

    private static void lookUp(HttpAnswers consul) {
        for (String route : List.of(
                "status/leader",
                "status/peers",
                "catalog/datacenters",
                "catalog/nodes?stale",
                "catalog/services?consistent",
                "catalog/service/web?tag=blue&dc=dc1",
                "catalog/node/alpha",
                "catalog/node-services/alpha",
                "health/service/web?passing&tag=blue&index=1&wait=1ms",
                "health/checks/web",
                "health/state/any",
                "health/node/alpha",
                "agent/self",
                "agent/members",
                "agent/services",
                "agent/checks",
                "agent/service/one",
                "agent/service/nobody",
                "agent/health/service/id/one",
                "agent/health/service/name/web")) {
            consul.ask("GET", "/v1/" + route);
        }
    }

    private static void change(HttpAnswers consul, int port) {
        for (String report : List.of("warn", "fail", "pass")) {
            consul.ask("PUT", "/v1/agent/check/" + report + "/alive?note=why");
            consul.ask("GET", "/v1/agent/health/service/id/one");
        }
        consul.ask("PUT", "/v1/agent/check/update/alive", "{\"Status\": \"passing\", \"Output\": \"well\"}");
        for (String maintenance : List.of("/v1/agent/service/maintenance/one", "/v1/agent/maintenance")) {
            consul.ask("PUT", maintenance + "?enable=true&reason=repair");
            consul.ask("PUT", maintenance + "?enable=false");
        }
        // Both checks go to the port itself.
        consul.ask("PUT", "/v1/agent/check/register", """
                {"ID": "http", "Name": "http", "ServiceID": "one", "HTTP": "http://127.0.0.1:%s/v1/status/leader",
                 "Method": "GET", "Header": {"Accept": ["*/*"]}, "TLSSkipVerify": true,
                 "Interval": "1h", "Timeout": "5s", "SuccessBeforePassing": 1,
                 "FailuresBeforeWarning": 1, "FailuresBeforeCritical": 2}""".formatted(port));
        consul.ask("PUT", "/v1/agent/check/register", """
                {"Name": "tcp", "ServiceID": "one", "TCP": "127.0.0.1:%s", "Interval": "1h"}""".formatted(port));
        consul.ask("PUT", "/v1/agent/check/deregister/http");
        consul.ask("PUT", "/v1/agent/service/deregister/one");
    }

    private static void askForKeys(HttpAnswers consul) {
        consul.ask("PUT", "/v1/kv/shop/mode?flags=7&cas=0", "slow");
        consul.ask("GET", "/v1/kv/shop/mode?index=1&wait=1ms");
        consul.ask("GET", "/v1/kv/shop/mode?raw");
        consul.ask("GET", "/v1/kv/shop?recurse");
        consul.ask("GET", "/v1/kv/shop?keys&separator=/");
        consul.ask("GET", "/v1/kv/nothing");
        consul.ask("DELETE", "/v1/kv/shop/mode?cas=1");
        consul.ask("DELETE", "/v1/kv/shop?recurse");
    }
}
