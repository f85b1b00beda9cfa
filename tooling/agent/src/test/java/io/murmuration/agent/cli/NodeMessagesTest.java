package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The messages for common mistakes with addresses and names. */
@Tag("real-time")
class NodeMessagesTest {

    /** Too long for a host name, so no name service is queried. */
    private static final String NOWHERE = "h".repeat(64);

    @TempDir
    private Path folder;

    private String start(String... arguments) {
        StringWriter err = new StringWriter();
        CommandLine line = Murmuration.commandLine();
        line.setErr(new PrintWriter(err, true));
        List<String> all = new ArrayList<>(List.of("node", "--run-dir", folder.toString()));
        all.addAll(List.of(arguments));
        assertThat(line.execute(all.toArray(String[]::new))).isNotEqualTo(ExitCode.OK);
        return err.toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--bind ::1:7100 | --bind | an IPv6 address needs brackets",
                "--etcd http://127.0.0.1:2379 | --etcd | it is a URL: leave out http://",
                "--etcd 2379 | --etcd | the host is missing, as in 127.0.0.1:2379",
                "--zookeeper 127.0.0.1:0 | --zookeeper needs a replica | add --data DIR, --memory or --transient",
                "--zookeeper 127.0.0.1:0 --client | --zookeeper needs a replica | replace --client",
                "--zookeeper 0.0.0.0:0 --memory | murmuration.zookeeper.bind.host | --keys FILE or --insecure",
                "--consul 127.0.0.1:0 | --consul needs a store | add --data DIR, --memory, --transient or --client",
                "--consul 0.0.0.0:0 --memory | murmuration.consul.bind.host | --keys FILE or --insecure",
                "--consul-datacenter east --memory | --consul-datacenter needs | --consul HOST:PORT",
                "--consul 127.0.0.1:0 --consul-datacenter a.b --memory | and underscores | --consul-datacenter NAME",
                "--bind [::1] | --bind | the port is missing",
                "--bind 127.0.0.1:99999 | --bind | port must be from 1 to 65535",
                "--seed 127.0.0.1 | --seed | the port is missing",
                "--bind 0.0.0.0:0 | murmuration.membership.bind.host = 0.0.0.0: is a wildcard | advertise.host",
                "--bind [::]:0 --insecure | murmuration.membership.bind.host = :: : is a wildcard | advertise.host",
                "--bind 192.0.2.1:7100 --insecure | murmuration.membership.bind.host = 192.0.2.1 | does not have",
                "--advertise LONG:7100 --bind 127.0.0.1:0 | murmuration.membership.name is not set | too long",
                "--name LONG.local --bind 127.0.0.1:0 | murmuration.membership.name = | 1 to 64",
                "--http LONG:7180 | --http | no address is known",
                "--config no-such-file.conf | --config | there is no such file"
            })
    @Tag("slow")
    void theSettingAndTheCauseAreNamed(String arguments, String setting, String cause) {
        String[] given = arguments.replace("LONG", NOWHERE).split(" ", -1);
        List<String> all = new ArrayList<>(List.of(given));
        if (!all.contains("--http")) {
            all.addAll(List.of("--http", "127.0.0.1:0"));
        }

        assertThat(start(all.toArray(String[]::new)).lines().findFirst().orElseThrow())
                .contains(setting)
                .contains(cause);
    }

    @Test
    @Tag("slow")
    @Timeout(120)
    void keysAndASettingsFileWorkTogether() throws IOException {
        Murmuration.commandLine()
                .setOut(new PrintWriter(new StringWriter()))
                .execute("keys", "shop", "alpha=127.0.0.1", "--out", folder.toString());
        String keys = folder.resolve("alpha.keys").toString();
        Path noFolder = Files.writeString(folder.resolve("no-folder"), "");
        String settings = "murmuration { consensus.data-dir = \"" + noFolder + "\", security.keys = \"" + keys + "\" }";
        String file = Files.writeString(folder.resolve("node.conf"), settings).toString();
        String any = "127.0.0.1:0";

        assertThat(start("--keys", keys, "--config", file, "--bind", any, "--raft", any, "--http", any))
                .contains(noFolder.toString());
        assertThat(start("--config", file, "--bind", any, "--raft", any, "--http", "0.0.0.0:0"))
                .contains(noFolder.toString());
    }

    @Test
    void anAddressInKeysThatThisMachineDoesNotHaveIsNamedWithTheirFile() {
        String out = folder.toString();
        int made = Murmuration.commandLine()
                .setOut(new PrintWriter(new StringWriter()))
                .execute("keys", "shop", "alpha=192.0.2.1", "--out", out);
        assertThat(made).isZero();
        String keys = folder.resolve("alpha.keys").toString();

        assertThat(start("--keys", keys, "--memory"))
                .contains(
                        keys + " says that this node is at 192.0.2.1:7100, an address that this machine does not have")
                .contains("add --bind 0.0.0.0:7100 --advertise 192.0.2.1:7100 --raft 0.0.0.0:7101")
                .contains("murmuration keys shop alpha=ADDRESS --ca ca.keys --replace")
                .doesNotContain("akka");
    }

    @Test
    void aPortThatIsTakenIsNamedWithItsSetting() throws SocketException {
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            assertThat(start("--bind", "127.0.0.1:" + taken.getLocalPort(), "--http", "127.0.0.1:0"))
                    .contains("murmuration.membership.bind.port", ":" + taken.getLocalPort());
        }
    }

    @ParameterizedTest
    @CsvSource({"--zookeeper, ZooKeeper", "--consul, Consul"})
    void aPortForClientsThatIsTakenIsNamedWithItsOption(String option, String store) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String at = "127.0.0.1:" + taken.getLocalPort();
            assertThat(start("--memory", "--bind", "127.0.0.1:0", "--http", "127.0.0.1:0", option, at))
                    .contains("cannot listen for " + store + "'s clients at " + at, option + " HOST:PORT");
        }
    }
}
