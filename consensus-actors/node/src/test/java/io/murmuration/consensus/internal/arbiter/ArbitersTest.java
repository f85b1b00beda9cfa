package io.murmuration.consensus.internal.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArbitersTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /var/back ups/a@b                                  | /var/back ups/a@b
            C:\\backups                                        | C:\\backups
            datasource                                         | datasource
            jdbc:postgresql://a:5432,b/shop?password=SECRET    | jdbc:postgresql://a:5432,b/shop
            jdbc:postgresql://[::1]/shop?password=a@SECRET     | jdbc:postgresql://...
            jdbc:mariadb:sequential://me:SE/C@RET@db/shop      | jdbc:mariadb:sequential://db/shop
            jdbc:mysql://me:SECRET?@db/shop                    | jdbc:mysql://...
            jdbc:mysql://(host=db,password=SECRET)/shop        | jdbc:mysql://
            jdbc:sqlserver://db;password={SEC;RET}             | jdbc:sqlserver://db
            jdbc:db2://db:1/shop:password=SECRET;              | jdbc:db2://db:1/shop:password
            jdbc:oracle:thin:me/SECRET@//db:1521/shop          | jdbc:oracle://db:1521/shop
            postgres://me:SECRET@db/shop                       | postgres://db/shop
            s3://KEY:SEC/RET+@bucket/shop                      | s3://bucket/shop
            s3://bucket/shop?token=SECRET                      | s3://bucket/shop
            s3://bucket?endpoint=http://me:SECRET@host         | s3://...
            ' JDBC:postgresql:shop?password=SECRET'            | JDBC:postgresql:shop
            "jdbc:postgresql://db/shop?password=SECRET"        | jdbc:postgresql://db/shop
            ://me:SECRET@db                                    | ...
            """)
    void aUrlIsShownWithoutItsSecrets(String url, String shown) {
        assertThat(Arbiters.shown(url)).isEqualTo(shown);
    }

    @Test
    @Tag("real-time")
    void aUrlWithoutItsModuleIsRefusedAndIsNoFolder() {
        ActorTestKit kit = ActorTestKit.create();
        try {
            String[][] refusals = {
                {"jdbc:postgresql://db/shop?password=SECRET", "murmuration-arbiter-jdbc"},
                {"datasource", "murmuration-arbiter-jdbc"},
                {"s3://bucket", "murmuration-arbiter-s3"},
                {"postgres://me:SECRET@db/shop", "names no arbiter"},
                {"host=db user=shop password=SECRET", "names no arbiter"},
                {"me@db/shop?password=SECRET", "names no arbiter"},
                {"10.0.0.1:5432/shop?password=SECRET", "names no arbiter"},
                {"DataSource", "names no arbiter"},
                {"", "names no arbiter"}
            };
            for (String[] refusal : refusals) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> Arbiters.open(refusal[0], kit.system()))
                        .withMessageContaining(refusal[1])
                        .withMessageNotContaining("SECRET");
            }
        } finally {
            kit.shutdownTestKit();
        }
    }

    private interface Swap {
        Optional<String> swap(Arbiter real, String record, String expected, byte[] bytes) throws IOException;
    }

    private Arbiter swappingBy(Swap swap) {
        Arbiter real = new FolderArbiter(folder);
        return (Arbiter) Proxy.newProxyInstance(
                Arbiter.class.getClassLoader(),
                new Class<?>[] {Arbiter.class},
                (proxy, method, given) -> method.getName().equals("swap")
                        ? swap.swap(real, (String) given[0], (String) given[1], (byte[]) given[2])
                        : method.invoke(real, given));
    }

    @ParameterizedTest
    @ValueSource(strings = {"another version", "that existed", "did not exist"})
    void anArbiterThatIgnoresOneConditionFailsEachTest(String ignored) {
        Arbiter loose = swappingBy((real, record, expected, bytes) -> {
            String present = real.read(record).map(Arbiter.Stored::version).orElse(null);
            String condition =
                    expected == null ? "that existed" : present == null ? "did not exist" : "another version";
            return real.swap(record, condition.equals(ignored) ? present : expected, bytes);
        });

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> Arbiters.test(loose, "probe"))
                    .isInstanceOf(Arbiters.IgnoresConditions.class)
                    .hasMessageContaining(ignored);
        }
    }

    @Test
    void anArbiterThatRefusesAllSwapsTakesNoWrite() throws IOException {
        Arbiters.test(new FolderArbiter(folder), "probe");

        assertThatIOException()
                .isThrownBy(
                        () -> Arbiters.test(swappingBy((real, record, expected, bytes) -> Optional.empty()), "probe"))
                .isNotInstanceOf(Arbiters.IgnoresConditions.class)
                .withMessageContaining("does not change the record probe");
    }

    @Test
    void aFolderThatIsMountedDuringTheTestPasses() throws IOException {
        Path hidden = folder.resolve("hidden");
        Arbiter mounted = swappingBy((real, record, expected, bytes) -> {
            if (expected == null && real.read(record).isPresent() && !Files.exists(hidden)) {
                Files.move(folder.resolve("probe@record"), hidden);
            }
            return real.swap(record, expected, bytes);
        });

        Arbiters.test(mounted, "probe");

        assertThat(hidden).exists();
    }

    @Test
    void aNodeThatLosesEachRacePasses() throws IOException {
        Arbiter outrun = swappingBy((real, record, expected, bytes) -> {
            real.swap(record, expected, new byte[] {7});
            return real.swap(record, expected, bytes);
        });

        Arbiters.test(outrun, "probe");

        assertThat(outrun.read("probe").orElseThrow().bytes()).containsExactly(7);
    }
}
