package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.management.internal.node.RunFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class NodeAddressTest {

    @TempDir
    private Path folder;

    private static final RunFile ALPHA = new RunFile("alpha", 1, "http://127.0.0.1:7180", "", "", "", "");
    private static final RunFile BETA = new RunFile("beta", 2, "http://127.0.0.1:7181", "", "", "", "");

    private static void fails(int exitCode, String hint, List<RunFile> running, @Nullable String name) {
        assertThatExceptionOfType(CommandFailure.class)
                .isThrownBy(() -> NodeAddress.choose(running, name, "run"))
                .withMessageContaining(hint)
                .satisfies(failure -> assertThat(failure.exitCode()).isEqualTo(exitCode));
    }

    @Test
    void aCommandInAdviceGoesToTheNodeThatWasChosen() {
        NodeAddress address = new NodeAddress();
        String advice = "end the wait with `murmuration raft end-quiet`";
        assertThat(address.inAdvice(advice)).isEqualTo(advice);

        new CommandLine(address).parseArgs("--node", "beta");

        assertThat(address.inAdvice(advice)).isEqualTo("end the wait with `murmuration raft end-quiet --node beta`");
    }

    @Test
    void theOnlyNodeNeedsNoName() {
        assertThat(NodeAddress.choose(List.of(ALPHA), null, "run")).isEqualTo(ALPHA);
    }

    @Test
    void oneOfSeveralIsChosenByName() {
        assertThat(NodeAddress.choose(List.of(ALPHA, BETA), "beta", "run")).isEqualTo(BETA);
        fails(ExitCode.USAGE, "--node (alpha, beta)", List.of(ALPHA, BETA), null);
    }

    @Test
    void anyNodeThatAnswersServesIfAllAreOneCluster() {
        ObjectNode view = JsonNodeFactory.instance.objectNode();
        view.withArray("members").addObject().put("name", "beta");
        Function<RunFile, JsonNode> members = run -> {
            if (run.equals(ALPHA)) {
                throw new CommandFailure(ExitCode.UNREACHABLE, "as the test wants");
            }
            return view;
        };
        assertThat(NodeAddress.ofOneCluster(List.of(ALPHA, BETA), members)).isEmpty();

        view.withArray("members").addObject().put("name", "alpha");

        assertThat(NodeAddress.ofOneCluster(List.of(ALPHA, BETA), members)).contains(BETA);
    }

    @Test
    void aNodeWithTheStoreIsPreferredAndTwoStoresAreNoCluster() {
        RunFile voter = new RunFile("beta", 2, "http://127.0.0.1:7181", "", "", "h:1", "");
        ObjectNode view = JsonNodeFactory.instance.objectNode();
        ObjectNode alpha = view.withArray("members").addObject().put("name", "alpha");
        view.withArray("members")
                .addObject()
                .put("name", "beta")
                .putObject("endpoints")
                .put("raft", "1;i;v;1;b;1;h:1");
        assertThat(NodeAddress.ofOneCluster(List.of(ALPHA, voter), run -> view)).contains(voter);

        alpha.putObject("endpoints").put("raft", "1;i;v;1;a;1;h:2");

        assertThat(NodeAddress.ofOneCluster(List.of(ALPHA, voter), run -> view)).isEmpty();
    }

    @Test
    void theEnvironmentMayNameTheNode() {
        assertThat(new NodeAddress().find(Map.of("MURMURATION_NODE", "http://127.0.0.1:7180")))
                .hasToString("http://127.0.0.1:7180");
        assertThatExceptionOfType(CommandFailure.class)
                .isThrownBy(() -> new NodeAddress()
                        .find(Map.of("MURMURATION_NODE", "gamma", "MURMURATION_RUN", folder.toString())))
                .withMessageContaining("no node is running");
    }

    @Test
    void anAddressMayHaveBracketsAroundAnyHost() {
        assertThat(NodeAddress.parse("[10.0.0.1]:7180")).hasToString("http://10.0.0.1:7180");
        assertThat(NodeAddress.parse("https://[alpha]:7180/")).hasToString("https://alpha:7180");
        assertThat(NodeAddress.parse("[::1]:7180")).hasToString("http://[::1]:7180");
    }

    /** That of systemd is in a directory of its own. */
    @Test
    void aNodeInAnotherDirectoryIsFoundWhereTheFirstHasNone() throws IOException {
        RunDirectory own = new RunDirectory(folder.resolve("own"));
        RunDirectory service = new RunDirectory(folder.resolve("service"));
        List<RunDirectory> both = List.of(own, service);
        assertThatExceptionOfType(CommandFailure.class)
                .isThrownBy(() -> NodeAddress.find(both, null))
                .withMessageContaining(own.folder() + " or " + service.folder());

        service.write(here("beta"));
        assertThat(NodeAddress.find(both, null).name()).isEqualTo("beta");

        own.write(here("alpha"));
        assertThat(NodeAddress.find(both, null).name()).isEqualTo("alpha");
        assertThat(NodeAddress.find(both, "beta").name()).isEqualTo("beta");
        assertThatExceptionOfType(CommandFailure.class)
                .isThrownBy(() -> NodeAddress.find(both, "gamma"))
                .withMessageContaining("running: alpha, beta");
        own.remove(here("alpha"));
        service.remove(here("beta"));
    }

    /** As for {@code service run}, whose instance outlives its node. */
    @Test
    void eachNodeOfTheMachineServesUnlessSomeAreChosen() throws IOException {
        RunDirectory runs = new RunDirectory(folder);
        runs.write(here("alpha", 7180));
        runs.write(here("beta", 7181));
        String variable = "MURMURATION_RUN";
        Map<String, String> all = Map.of(variable, folder.toString());
        Map<String, String> chosen = Map.of(variable, folder.toString(), "MURMURATION_NODE", "beta");

        assertThat(new NodeAddress().connectAny(all))
                .extracting(node -> node.address().getPort())
                .containsExactly(7180, 7181);
        assertThat(new NodeAddress().connectAny(chosen))
                .extracting(node -> node.address().getPort())
                .containsExactly(7181);
        runs.remove(here("alpha"));
        assertThat(new NodeAddress().connectAny(all))
                .extracting(node -> node.address().getPort())
                .containsExactly(7181);
        runs.remove(here("beta"));
        assertThatExceptionOfType(CommandFailure.class)
                .isThrownBy(() -> new NodeAddress().connectAny(all))
                .withMessageContaining("no node is running");
    }

    private static RunFile here(String name) {
        return here(name, 7180);
    }

    private static RunFile here(String name, int port) {
        return new RunFile(name, ProcessHandle.current().pid(), "http://127.0.0.1:" + port, "", "", "", "");
    }

    @Test
    void theErrorWithoutANodeSaysHowToStartOne() {
        fails(ExitCode.UNREACHABLE, "murmuration node", List.of(), null);
        fails(ExitCode.UNREACHABLE, "'gamma'", List.of(ALPHA), "gamma");
    }

    @Test
    void anAddressMayBeShort() {
        assertThat(NodeAddress.parse("127.0.0.1:7180")).hasToString("http://127.0.0.1:7180");
        assertThat(NodeAddress.parse("https://localhost:7180")).hasToString("https://localhost:7180");
        assertThat(NodeAddress.parse("http://[::1]:7180/")).hasToString("http://[::1]:7180");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost", "ftp://localhost:1", "a b:1", "http://:7"})
    void anInvalidAddressIsAUsageError(String text) {
        assertThatExceptionOfType(CommandFailure.class)
                .isThrownBy(() -> NodeAddress.parse(text))
                .withMessageContaining("--http")
                .satisfies(failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.USAGE));
    }

    @Test
    void aNodeThatIsNotFoundMayLackTheModuleForManagement() {
        fails(ExitCode.UNREACHABLE, "module murmuration-management", List.of(), "a");
        fails(ExitCode.UNREACHABLE, "module murmuration-management", List.of(ALPHA), "a");
    }
}
