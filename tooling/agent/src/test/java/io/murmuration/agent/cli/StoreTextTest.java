package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.security.text.ShownText;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class StoreTextTest {

    @Test
    void aNameCannotGiveOrdersToTheTerminal() {
        TextTable table = new TextTable("ROLE", "RIGHTS");
        table.add("billing", "key /\u001b[31mred\n/");
        assertThat(table.lines()).last().isEqualTo("billing  key /\\u001b[31mred\\n/");
        assertThat(ShownText.lines("two\nlines, \u001b[2J\u009b and a tab\t"))
                .isEqualTo("two\nlines, \\u001b[2J\\u009b and a tab\t");
    }

    private static JsonNode read(String json) throws IOException {
        return new ObjectMapper().readTree(json.replace('\'', '"'));
    }

    @Test
    void aValueCannotMoveTheCursor() throws IOException {
        JsonNode entry = read("{'key':'a','value':'1\\n2\\u001b[2J'}");

        assertThat(KvText.pair(entry)).isEqualTo("a = 1\\n2\\u001b[2J");
        assertThat(KvText.bytes(entry, "value")).asString().isEqualTo("1\n2\u001b[2J");
    }

    @Test
    void eachDocumentOfAWatchHasALine() throws IOException {
        JsonNode event = read("{'published':[{'name':'a','version':12,'content':'1\\n2'}],'removed':['b']}");

        assertThat(ConfigText.watched(event)).containsExactly("      12  set      a = 1\\n2", "       -  removed  b");
    }

    @Test
    void bytesThatAreNotTextAreMarkedAndNoTextLooksLikeThem() throws IOException {
        assertThat(KvText.pair(read("{'key':'a','value_base64':'/w=='}"))).isEqualTo("a = base64:/w==");
        assertThat(KvText.pair(read("{'key':'a','value':'base64:/w=='}"))).isEqualTo("a = base64:YmFzZTY0Oi93PT0=");
    }

    @Test
    void aKeyCanBeTypedAsItIsShown() {
        assertThat(KvText.isBinary("base64:/w==")).isTrue();
        assertThat(KvText.isBinary("base64:YmFzZTY0Oi93PT0=")).isTrue();
        assertThat(KvText.isBinary("base64:aGVsbG8="))
                .as("text is shown as text")
                .isFalse();
        assertThat(KvText.isBinary("base64:no")).isFalse();
        assertThat(KvText.isBinary("/w==")).isFalse();
    }

    @Test
    void aReplicaThatDoesNotAnswerHasNoFiguresOfItsOwn() throws IOException {
        JsonNode status = read("""
                {'asked':'a','cluster':'c1','leader':'a','term':3,'level':2,'quorum':true,'replicas':[
                {'node':'a','replica':'1','role':'leader','term':3,'commit':42,'applied':42,'lag':0,
                 'active':true,'answers':true},
                {'node':'bb','replica':'2','role':'voter','lag':12,'active':false,'answers':false,
                 'endpoint':'10.0.0.2:7200'}]}
                """);

        assertThat(RaftText.works(status)).isTrue();
        assertThat(RaftText.status(status))
                .containsExactly(
                        "cluster c1, a leads in term 3, feature level 2",
                        "NODE  REPLICA  ROLE    TERM  COMMIT  APPLIED  LAG  ACTIVE",
                        "a     1        leader     3      42       42    0  yes",
                        "bb    2        voter      -       -        -   12  no, silent at 10.0.0.2:7200");
    }

    @Test
    void theStatusOfTheAutopilotFollowsTheReplicas() throws IOException {
        JsonNode status = read("""
                {'cluster':'c1','leader':'a','term':3,'quorum':true,'replicas':[],'autopilot':{'wanted':3,
                'paused':false,'word':'3 voters, 1 may fail','last_step':'d takes the place of c',
                'warnings':['zone z1 holds 2 of 3 voters']}}
                """);

        assertThat(RaftText.status(status))
                .endsWith(
                        "autopilot: 3 voters, 1 may fail",
                        "autopilot's last step: d takes the place of c",
                        "autopilot warns: zone z1 holds 2 of 3 voters");
        assertThat(RaftText.autopilot(read("{'wanted':0}"))).containsExactly("autopilot: no check yet");
    }

    @Test
    void theStatusSaysWhetherThePortForZooKeeperServes() throws IOException {
        assertThat(RaftText.status(read("{'asked':'a','zookeeper':{'serving':false,'reason':'it knows no leader'}}")))
                .endsWith("ZooKeeper's port of a does not serve: it knows no leader");
        assertThat(RaftText.status(read("{'asked':'a','cluster':'c1','zookeeper':{'serving':true,'connections':2,"
                        + "'watches':7,'outstanding_writes':0}}")))
                .endsWith("ZooKeeper's port of a serves: connections 2, watches 7, outstanding writes 0");
    }

    @Test
    void theStatusSaysWhetherThePortForConsulServes() throws IOException {
        assertThat(RaftText.status(read("{'asked':'a','consul':{'serving':false,'reason':'it knows no leader'}}")))
                .endsWith("Consul's port of a does not serve: it knows no leader");
        assertThat(RaftText.status(read("{'asked':'a','cluster':'c1','consul':{'serving':true,'connections':2,"
                        + "'waiting_queries':1,'instances':7}}")))
                .endsWith("Consul's port of a serves: connections 2, waiting queries 1, instances 7");
    }

    @Test
    void aWaitingNodeShowsItsReason() throws IOException {
        JsonNode status = read("{'asked':'a','waiting':'a sees 1 of 3 voters','replicas':[]}");

        assertThat(RaftText.works(status)).isFalse();
        assertThat(RaftText.status(status))
                .containsExactly("no replica answers a, which is waiting: a sees 1 of 3 voters");
    }

    @Test
    void ordinaryWritesHaveFifteenSixteenthsOfTheQuota() throws IOException {
        JsonNode status = read("{'revision':4,'oldest_revision':1,'keys':2,'live_bytes':1500,'quota_bytes':160000,"
                + "'history_bytes':432,'history_limit_bytes':5000,'hash':'f'}");
        assertThat(KvText.status(status))
                .containsExactly(
                        "revision 4, readable from 1",
                        "2 keys, 1,500 of at most 150,000 bytes; 10,000 more are in reserve",
                        "history 432 of at most 5,000 bytes",
                        "hash f");
    }

    @Test
    void timeSpansHaveUnits() {
        TimeSpan span = new TimeSpan();

        assertThat(span.convert("500ms")).isEqualTo(Duration.ofMillis(500));
        assertThat(span.convert("10")).isEqualTo(Duration.ofSeconds(10));
        assertThat(span.convert("5m")).isEqualTo(Duration.ofMinutes(5));
        assertThat(span.convert("366d")).isEqualTo(Duration.ofDays(366));
        assertThat(span.convert("999999999d").toNanos()).isPositive();
        assertThat(TimeSpan.show(2_500)).isEqualTo("2.5s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "-1s", "1w", "1 s", "99999999999s"})
    void anInvalidTimeSpanIsRefused(String text) {
        assertThatExceptionOfType(TypeConversionException.class).isThrownBy(() -> new TimeSpan().convert(text));
    }
}
