package io.murmuration.consensus.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.entity.LinkReports.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LinkReportsTest {

    private static LinkReports at(String self, String... entries) {
        LinkReports reports = new LinkReports(self, 20);
        reports.seen(Arrays.stream(entries)
                .map(text -> Objects.requireNonNull(Entry.parse(text)))
                .toList());
        return reports;
    }

    private static List<String> excluded(String... entries) {
        return Stream.of("a", "b", "c")
                .filter(place -> at(place, entries).reporter() != null)
                .toList();
    }

    /** The links of a node to which b is silent. */
    private record Links(List<String> answering) implements LinkReports.Links {

        @Override
        public List<String> silentFor(int ticks) {
            return List.of("b");
        }

        @Override
        public void probe(String place) {
            // The answers are fixed.
        }

        @Override
        public boolean answers(String place) {
            return answering.contains(place);
        }
    }

    @Test
    void anEntryHasALineForItsNodeAndOneForEachReport() {
        Entry entry = new Entry("a", true, new TreeMap<>(Map.of("b", "c")));

        assertThat(entry.text()).isEqualTo("a candidate\nb c");
        assertThat(Entry.parse("a candidate more\nb c more\nunreadable")).isEqualTo(entry);
        assertThat(Entry.parse("")).as("of milestone 4").isNull();
    }

    @Test
    void ofTwoNodesThatReportEachOtherOneKeepsItsSlots() {
        assertThat(excluded("a candidate\nb a", "b candidate\na b")).containsExactly("b");
    }

    @Test
    void aNodeThatReachesOnlyItselfYieldsToOneThatReachesAnother() {
        assertThat(excluded("a candidate\nb a", "b candidate", "c sender\na b")).containsExactly("a");
    }

    @Test
    void aReportCountsOnlyWhileTheOtherNodeIsACandidate() {
        assertThat(excluded("a candidate\nb c", "b candidate", "c candidate")).containsExactly("b");
        assertThat(excluded("a candidate\nb c", "b candidate", "c sender")).isEmpty();
    }

    @Test
    void aNodeNamesItselfOnlyIfAnotherOneAnswersIt() {
        LinkReports reports = at("a", "a candidate", "b candidate", "c sender");

        reports.tick(new Links(List.of()));
        assertThat(reports.entry(true).reports()).isEmpty();

        reports.tick(new Links(List.of("c")));
        assertThat(reports.entry(true).reports()).isEqualTo(Map.of("b", "a"));
    }

    @Test
    void aSenderNamesTheCandidateThatTheSilentNodeHasExcluded() {
        LinkReports reports = at("c", "a candidate", "b candidate\na b", "c sender");

        reports.tick(new Links(List.of("a")));

        assertThat(reports.entry(false).reports()).isEqualTo(Map.of("b", "a"));
    }

    @Test
    void aNodeThatReachesNoneOfSeveralCandidatesReportsNobody() {
        LinkReports reports = at("a", "a candidate", "b candidate", "c candidate");

        reports.tick(new Links(List.of()));
        assertThat(reports.entry(true).reports()).isEmpty();

        reports.tick(new Links(List.of("c")));
        assertThat(reports.entry(true).reports()).isEqualTo(Map.of("b", "c"));
    }
}
