package io.murmuration.sites.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Limits;
import io.murmuration.services.catalog.InstanceCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BacklogTest {

    private static LinkSettings link(String settings) {
        return LinkSettings.from(
                        ConfigFactory.parseString("murmuration.sites.west { addresses = \"w:1\", " + settings + "}"))
                .get(0);
    }

    private static List<List<String>> round(Backlog backlog) {
        List<List<String>> batches = new ArrayList<>();
        backlog.beginRound();
        while (!backlog.isRoundOver()) {
            batches.add(backlog.nextBatch().stream()
                    .map(op -> op instanceof Op.Put put
                            ? "+" + put.key().utf8()
                            : "-" + ((Op.Delete) op).range().from().utf8())
                    .map(text -> text.replace("/_sites/west/", ""))
                    .toList());
        }
        return batches;
    }

    @Test
    void onlyDifferencesAreWrittenAndAnInstanceIsNeverWithoutItsMark() {
        Backlog backlog = new Backlog(link("services = [s]"));
        Stream.of("same", "other", "z", "z maintenance").forEach(key -> backlog.put(Bytes.of(key), Bytes.of("1")));
        Stream.of("same", "a", "a maintenance")
                .forEach(key -> backlog.present(Bytes.of("/_sites/west/" + key), Bytes.of("1")));
        backlog.present(Bytes.of("/_sites/west/other"), Bytes.of("2"));

        assertThat(round(backlog)).containsExactly(List.of("+z maintenance", "+z", "+other", "-a", "-a maintenance"));
    }

    @Test
    void aBatchWithoutRoomWaitsForWhatFreesSome() {
        Backlog backlog = new Backlog(link("services = [s]"));
        Stream.of("new", "shorter").forEach(key -> backlog.put(Bytes.of(key), Bytes.of("1")));
        Stream.of("old", "shorter").forEach(key -> backlog.present(Bytes.of("/_sites/west/" + key), Bytes.of("22")));
        backlog.beginRound();

        assertThat(backlog.takeBack(backlog.nextBatch())).isTrue();
        assertThat(round(backlog)).containsExactly(List.of("+shorter", "-old"), List.of("+new"));

        backlog.put(Bytes.of("more"), Bytes.of("1"));
        backlog.beginRound();
        assertThat(backlog.takeBack(backlog.nextBatch()))
                .as("nothing frees room")
                .isFalse();
    }

    @Test
    void aProblemSaysWhoseItIsAndAdvisesNoRecovery() {
        String lost = "the store has lost its majority: its only voter is gone (w1 does not answer)."
                + " If they are gone for good, run `murmuration raft recover --force`; no answer from w:1";
        assertThat(SiteFailure.problemOf(new SiteFailure("west", CoordinationException.refused(Reason.DEADLINE, lost))))
                .isEqualTo("west is down or cut off: no answer from w:1");
        assertThat(SiteFailure.problemOf(
                        new SiteFailure("west", CoordinationException.refused(Reason.PERMISSION_DENIED, "no"))))
                .isEqualTo("at west: no");
        String open = "this cluster speaks TLS only: start it with --keys, or set murmuration.security.keys";
        assertThat(SiteFailure.problemOf(new SiteFailure("west", CoordinationException.refused(Reason.DEADLINE, open))))
                .endsWith("TLS only: set murmuration.sites.west.keys");
        assertThat(SiteFailure.problemOf(CoordinationException.refused(Reason.QUOTA, "full")))
                .isEqualTo("at this site: full");
    }

    @Test
    void aFailoverThatNoLinkServesIsNamed() {
        List<LinkSettings> links = List.of(link("services = [billing]"));
        assertThat(Links.gaps(Map.of("billing", List.of("west"), "*", List.of("west")), links))
                .isEmpty();
        assertThat(Links.gaps(Map.of("shop", List.of("west")), List.of(link("services = [\"*\"]"))))
                .isEmpty();
        assertThat(Links.gaps(Map.of("bill", List.of("wset", "west")), links))
                .containsExactly(
                        "murmuration.services.failover.bill names wset, but murmuration.sites has no such site",
                        "murmuration.services.failover.bill names west,"
                                + " but murmuration.sites.west.services lacks bill");
    }

    @Test
    void aKeyThatIsTooLargeIsCountedAndItsOldValueGoes() {
        Backlog backlog = new Backlog(link("services = [s]"));
        backlog.put(Bytes.of("k"), Bytes.of("1"));
        round(backlog);
        backlog.put(Bytes.of("k"), Bytes.wrap(new byte[Limits.VALUE_BYTES + 1]));
        backlog.put(Bytes.of("k".repeat(Limits.KEY_BYTES)), Bytes.of("1"));
        assertThat(round(backlog)).containsExactly(List.of("-k"));
        assertThat(List.of(backlog.keys(), backlog.leftOut())).containsExactly(0, 2);

        backlog.put(Bytes.of("k"), Bytes.wrap(new byte[Limits.VALUE_BYTES]));
        backlog.put(Bytes.of("l"), Bytes.wrap(new byte[Limits.VALUE_BYTES]));
        assertThat(round(backlog)).containsExactly(List.of("+l"), List.of("+k"));
        assertThat(List.of(backlog.keys(), backlog.leftOut())).containsExactly(2, 1);
    }

    @Test
    void noPrefixCoversKeysOfTheToolkit() {
        for (String prefixes : List.of("\"\"", "\"/\", m, \"/a\"")) {
            List<KeyRange> ranges = link("prefixes = [" + prefixes + "]").ranges();
            for (String key :
                    List.of("/_", "/_locks/a#1", "/_sites/north/k", "/_services/s/a", "murmuration/autopilot/paused")) {
                assertThat(ranges).as(key).noneMatch(range -> range.contains(Bytes.of(key)));
            }
            for (String key : List.of("/", "/^", "/`", "/a", "murmuration", "murmuration0")) {
                assertThat(ranges)
                        .as(key)
                        .filteredOn(range -> range.contains(Bytes.of(key)))
                        .hasSize(1);
            }
        }
    }

    @Test
    void invalidSettingsAreRefusedWithTheirKeys() {
        Map.of(
                        "prefixes = [\"/_locks/\"]", "west.prefixes",
                        "prefixes = [\"prices/*\"]", "no pattern",
                        "services = []", "must name 1 to 1000",
                        "services = [\"a/b\"]", "west.services",
                        "services = [s], addresses = []", "west.addresses",
                        "services = [s], addresses = \"w:x\"", "west.addresses",
                        "services = [s], max-age = 1 s", "west.max-age",
                        "services = [s], keys = no-such.keys", "west.keys",
                        "service = [s]", "did you mean murmuration.sites.west.services",
                        "services = [s] }, murmuration.sites.addr { addresses = x", "the name of a site")
                .forEach((settings, message) -> assertThatThrownBy(() -> link(settings))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void oneTextOfPrefixesIsRefusedUnlessCommasSeparateThem() {
        assertThat(List.of("p/ q/", "p/;q/", "p/\\nq/"))
                .allSatisfy(text -> assertThatThrownBy(() -> link("prefixes = \"" + text + "\""))
                        .hasMessageContaining("one text with commas"));
        assertThat(link("prefixes = \"p/, q/\"").scope().prefixes()).containsExactly("p/", "q/");
        assertThat(link("prefixes = [\"my prices/\"]").scope().prefixes()).containsExactly("my prices/");
    }

    @Test
    void aNameWithBlanksIsCopiedWholeAndInParts() {
        for (String written : List.of("[\"Order Service\"]", "\"Order Service\"")) {
            Backlog backlog = new Backlog(link("services = " + written));
            Stream.of("Order Service", "Order", "Service", "Orders")
                    .forEach(name -> backlog.put(InstanceCodec.key(name, "a"), Bytes.of("1")));

            assertThat(round(backlog).get(0))
                    .containsExactlyInAnyOrder(
                            "+/_services/Order Service/a", "+/_services/Order/a", "+/_services/Service/a");
        }
        assertThat(link("services = \"a, b\"").ranges())
                .isEqualTo(link("services = [a, b]").ranges());
        assertThatThrownBy(() -> link("services = [\"web-*\"]")).hasMessageContaining("no patterns");
    }
}
