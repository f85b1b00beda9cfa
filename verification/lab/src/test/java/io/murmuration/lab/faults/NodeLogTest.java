package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node writes to its log, whatever options it has. */
@Tag("process")
@Tag("operation")
class NodeLogTest {

    @ParameterizedTest
    @CsvSource({"text, '\\d\\d:\\d\\d:\\d\\d\\.\\d\\d\\d INFO  .*'", "json, '\\{.*\"level\":\"INFO\".*\\}'"})
    void itHasTheChosenFormat(String format, String line, @TempDir Path folder) throws Exception {
        List<Integer> ports = SecuredNodes.ports(2);
        SecuredNodes nodes = new SecuredNodes(folder);
        try {
            nodes.start(
                    "alpha",
                    "--name",
                    "alpha",
                    "--log",
                    format,
                    "--memory",
                    "--expect",
                    "1",
                    "--cluster",
                    "shop",
                    "--tag",
                    "zone=a",
                    "--bind",
                    "127.0.0.1:" + ports.get(0),
                    "--raft",
                    "127.0.0.1:" + ports.get(1),
                    "--seed",
                    "127.0.0.1:" + ports.get(0));

            assertThat(nodes.log("alpha").lines().filter(each -> !each.startsWith("alpha is up")))
                    .isNotEmpty()
                    .allMatch(each -> each.matches(line), line);
        } finally {
            nodes.close();
        }
    }
}
