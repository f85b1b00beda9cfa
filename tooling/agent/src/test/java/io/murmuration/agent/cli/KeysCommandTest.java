package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.security.key.Certificates;
import io.murmuration.security.key.KeyText;
import io.murmuration.security.key.Keys;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The command {@code keys}. */
class KeysCommandTest {

    private static final String[] NODES = {"alpha=10.0.0.1", "beta=10.0.0.2:27101"};

    @TempDir
    private Path folder;

    private String ca = "";
    private Path next = Path.of("");

    @BeforeEach
    void makeKeysOfShop() throws IOException {
        ca = folder.resolve("ca.keys").toString();
        next = folder.resolve("next.keys");
        done("shop", with(NODES, "--user", "ann", "--certificate"));
    }

    private static String[] with(String[] some, String... further) {
        return Stream.concat(Arrays.stream(some), Arrays.stream(further)).toArray(String[]::new);
    }

    /** Runs the command in the folder, and returns what it has printed. */
    private String run(int expected, String cluster, String... arguments) {
        StringWriter printed = new StringWriter();
        CommandLine line = Murmuration.commandLine(new String[] {"keys"});
        line.setOut(new PrintWriter(printed, true));
        line.setErr(new PrintWriter(printed, true));
        List<String> all = new ArrayList<>(List.of("keys", cluster));
        all.addAll(List.of(arguments));
        if (!all.contains("--out")) {
            all.addAll(List.of("--out", folder.toString()));
        }
        assertThat(line.execute(all.toArray(String[]::new)))
                .as(printed.toString())
                .isEqualTo(expected);
        return printed.toString();
    }

    private String done(String cluster, String... arguments) {
        return run(ExitCode.OK, cluster, arguments);
    }

    /** Runs a command that is refused, and so changes no file. */
    private String refused(String cluster, String... arguments) throws IOException {
        SortedMap<Path, String> before = contents();
        String printed = run(ExitCode.FAILED, cluster, arguments);
        assertThat(contents()).isEqualTo(before);
        return printed;
    }

    private String misused(String... arguments) throws IOException {
        SortedMap<Path, String> before = contents();
        String printed = run(ExitCode.USAGE, "shop", arguments);
        assertThat(contents()).isEqualTo(before);
        return printed;
    }

    private SortedMap<Path, String> contents() throws IOException {
        SortedMap<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    private Keys keys(String name) throws IOException {
        return Keys.parse(Files.readString(folder.resolve(name + ".keys")));
    }

    @Test
    void aCaIsNeverReplaced() throws IOException {
        assertThat(refused("shop", with(NODES, "--replace"))).contains("nothing was written: give --ca " + ca);
        assertThat(refused("shop", with(NODES))).contains("nothing was written: give --ca " + ca);

        done("shop", with(NODES, "--ca", ca, "--replace", "--new-ca", next.toString()));
        assertThat(refused("shop", "--ca", ca, "--replace", "--user", "next"))
                .contains(next + " exists, nothing was written: it has the keys of a CA");
        assertThat(misused("later=10.0.0.9", "alpha=10.0.0.1", "--ca", ca, "--replace", "--new-ca", later()))
                .contains("two files would be named " + later());

        Files.delete(Path.of(ca));
        Files.delete(next);
        assertThat(refused("shop", with(NODES, "--replace")))
                .contains("admin.keys exists, nothing was written: give --ca FILE, with the CA of cluster shop");
        assertThat(refused("shop", "delta=10.0.0.4"))
                .contains(".keys exists, nothing was written: give --ca FILE, with the CA of cluster shop");
    }

    private String later() {
        return folder.resolve("later.keys").toString();
    }

    @Test
    void aCaWithAnotherFileNameIsFound() throws IOException {
        Files.move(Path.of(ca), next);

        assertThat(refused("shop", "gamma=10.0.0.3")).contains("nothing was written: give --ca " + next);
    }

    @Test
    void aCaInUtf16IsRead() throws IOException {
        saveAsUtf16(Path.of(ca));

        done("shop", "gamma=10.0.0.3", "--ca", ca);

        assertThat(keys("gamma").authorities()).isEqualTo(keys("alpha").authorities());
    }

    @Test
    void aNodeWhoseFileIsInUtf16KeepsItsPort() throws IOException {
        saveAsUtf16(folder.resolve("beta.keys"));

        assertThat(done("shop", "beta=10.0.0.7", "--ca", ca, "--replace")).doesNotContain("beta is new");

        assertThat(keys("beta").address()).isEqualTo("10.0.0.7:27101");
    }

    private static void saveAsUtf16(Path file) throws IOException {
        Files.writeString(file, "\ufeff" + Files.readString(file).replace("\n", "\r\n"), StandardCharsets.UTF_16LE);
    }

    @Test
    void keysOfAnotherClusterStay() throws IOException {
        Path bank = Files.createDirectory(folder.resolve("bank"));
        String itsCa = bank.resolve("ca.keys").toString();
        done("bank", "alpha=10.1.0.1", "--out", bank.toString());

        assertThat(refused("bank", "alpha=10.1.0.1", "--ca", itsCa, "--replace"))
                .contains(folder.resolve("alpha.keys") + " has keys of cluster shop, nothing was written: choose "
                        + "another folder with --out");
        assertThat(refused("bank", "delta=10.1.0.1", "--replace")).contains(ca + " has keys of cluster shop");
        done("bank", "delta=10.1.0.1", "--ca", itsCa);
    }

    @Test
    void aNewCaIsTrustedBeforeItSigns() throws IOException, GeneralSecurityException {
        Keys before = keys("alpha");
        X509Certificate former = before.authorities().get(0);
        String[] all = with(NODES, "--user", "ann", "--user", "admin", "--replace");

        assertThat(misused(with(NODES, "--ca", ca, "--new-ca", next.toString())))
                .contains("--new-ca needs --replace and all nodes");
        assertThat(done("shop", with(all, "--ca", ca, "--new-ca", next.toString())))
                .contains(next + "  signs the next keys, once all nodes and users have these")
                .contains("trusted: CA of shop, CA of shop 2")
                .doesNotContain("got no new file", "is new");
        Keys both = keys("alpha");
        both.chain().get(0).verify(former.getPublicKey());
        assertThat(both.authorities()).hasSize(2).contains(former);
        assertThat(both.gossipKeys()).isEqualTo(before.gossipKeys());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("shop.crt"))))
                .isEqualTo("rw-r--r--");
        assertThat(Files.readString(folder.resolve("shop.crt")).split("BEGIN CERT", -1))
                .as("replaced, because the folder has one")
                .hasSize(3);
        assertThat(misused(with(all, "--ca", ca, "--new-ca", next.toString())))
                .contains(next + " exists: name a new file");

        assertThat(done("shop", with(all, "--ca", next.toString())))
                .contains(
                        "serial " + Certificates.serialOf(keys("alpha").chain().get(0)));
        Keys renewed = keys("alpha");
        assertThat(renewed.authorities()).hasSameElementsAs(both.authorities());
        renewed.chain().get(0).verify(renewed.authorities().get(0).getPublicKey());
        assertThat(renewed.authorities().get(0)).isNotEqualTo(former);

        done("shop", with(all, "--ca", next.toString(), "--drop-old-ca"));
        assertThat(keys("alpha").authorities())
                .containsExactly(renewed.authorities().get(0));
        assertThat(misused(with(NODES, "--drop-old-ca"))).contains("--drop-old-ca needs --ca FILE");

        assertThat(refused("shop", "--ca", ca, "--user", "bob"))
                .as("the retired CA")
                .contains("alpha.keys does not trust the CA of " + ca + " (CA of shop), but another one (CA of shop 2)")
                .contains("give --ca " + next + "\n");
        assertThat(refused("shop", with(all, "--ca", ca, "--drop-old-ca"))).contains("give --ca " + next + "\n");
    }

    @Test
    void anOldCaIsDroppedOnlyWhenItHasSignedNoNode() throws IOException {
        String[] all = with(NODES, "--replace");
        assertThat(refused("shop", with(all, "--ca", ca, "--drop-old-ca")))
                .contains("there is no old CA: the files trust that of " + ca + " only (CA of shop)");
        done("shop", with(all, "--ca", ca, "--new-ca", next.toString()));

        assertThat(refused("shop", with(all, "--ca", next.toString(), "--drop-old-ca")))
                .contains("alpha.keys is still of the old CA (CA of shop)", "the second step is missing");
        assertThat(refused("shop", with(all, "--ca", ca, "--drop-old-ca")))
                .contains(ca + " is the old CA (CA of shop): give --ca " + next);

        assertThat(done("shop", "alpha=10.0.0.1", "--replace", "--ca", next.toString()))
                .contains("beta got no new file", "ann got no new file")
                .contains("unless they are gone, type: murmuration keys shop beta=10.0.0.2:27101 --user admin "
                        + "--user ann --ca " + next + " --replace --out " + folder);
        assertThat(refused("shop", with(all, "--ca", next.toString(), "--drop-old-ca")))
                .contains("beta.keys is still of the old CA");
    }

    @Test
    void aNodeThatDoesNotTrustTheNewCaIsNotCutOff() throws IOException {
        done("shop", "alpha=10.0.0.1", "--replace", "--ca", ca, "--new-ca", next.toString());

        assertThat(refused("shop", with(NODES, "--replace", "--ca", next.toString())))
                .contains(
                        "beta.keys does not trust the CA of " + next + " (CA of shop 2), but another one (CA of shop)")
                .contains("give --ca " + ca + ", or delete " + folder.resolve("beta.keys") + " if this node is gone");

        done("shop", NODES[1], "--replace", "--ca", ca);
        done("shop", with(NODES, "--replace", "--ca", next.toString()));
    }

    @Test
    void theNewCaKnowsWhatTheOldOneHasChangedMeanwhile() throws IOException {
        done("shop", with(NODES, "--replace", "--ca", ca, "--new-ca", next.toString()));
        done("shop", with(NODES, "--replace", "--ca", ca, "--revoke", "eve"));
        Keys before = keys("alpha");

        done("shop", with(NODES, "--replace", "--ca", next.toString()));

        assertThat(keys("alpha").revoked()).containsExactly("eve");
        assertThat(keys("alpha").gossipKeys()).isEqualTo(before.gossipKeys()).hasSize(2);
        assertThat(misused("--user", "eve", "--ca", next.toString())).contains("eve was revoked");
    }

    @Test
    void aSecondGossipKeyWaitsForTenMinutes() throws IOException {
        String[] change = with(NODES, "--replace", "--ca", ca, "--new-gossip-key");
        Instant begin = Instant.now();
        done("shop", change);
        assertThat(keys("alpha").gossipKeys()).hasSize(2);

        String refused = refused("shop", change);
        assertThat(refused).contains("the gossip key was changed less than ten minutes ago");
        Instant from = Instant.parse(refused.replaceAll("(?s).*again from (\\S+) on.*", "$1"));
        assertThat(Duration.between(begin, from)).isBetween(Duration.ofSeconds(599), Duration.ofSeconds(700));

        assertThat(done("shop", with(NODES, "--replace", "--ca", ca, "--revoke", "eve")))
                .contains("the gossip key has changed twice within ten minutes")
                .contains("the gossip key of eve is accepted until the next change");
        assertThat(keys("alpha").gossipKeys())
                .as("with those that nodes may still use")
                .hasSize(3);

        String since = "gossip-key-since: ";
        for (Path file : List.of(Path.of(ca), folder.resolve("alpha.keys"), folder.resolve("beta.keys"))) {
            Files.writeString(file, Files.readString(file).replaceAll(since + ".*", since + begin.minusSeconds(600)));
        }
        done("shop", change);
        assertThat(keys("alpha").gossipKeys()).hasSize(2);
    }

    @Test
    void aNodeThatWasForgottenGetsItsFileWithTheCommandThatIsNamed() throws IOException {
        String[] change = {"--replace", "--ca", ca, "--new-gossip-key"};
        String printed = done("shop", with(new String[] {NODES[0]}, change));
        assertThat(keys("beta").gossipKeys()).hasSize(1);

        typed(printed.replaceAll("(?s).*type: (.*?)\n.*", "$1"));
        assertThat(keys("beta").gossipKeys()).isEqualTo(keys("alpha").gossipKeys());

        Files.delete(folder.resolve("beta.keys"));
        String refused = refused("shop", with(NODES, change));
        typed(refused.replaceAll("(?s).*type `(.*?)`.*", "$1"));
        assertThat(keys("beta").gossipKeys())
                .isEqualTo(keys("alpha").gossipKeys())
                .hasSize(2);
    }

    private void typed(String command) {
        assertThat(command).startsWith("murmuration keys shop ").doesNotContain("--new-gossip-key");
        done("shop", command.replace("murmuration keys shop ", "").split(" ", -1));
    }

    @Test
    void whoGetsNoNewFileAndWhoIsNewIsNamed() throws IOException {
        assertThat(done("shop", "aplha=10.0.0.1", "--replace", "--ca", ca, "--new-gossip-key"))
                .contains("aplha is new: it had no file here")
                .contains("alpha got no new file", "beta got no new file")
                .contains("type: murmuration keys shop alpha=10.0.0.1:7100 beta=10.0.0.2:27101 --ca " + ca)
                .doesNotContain("ann got");

        Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
        assertThat(done("shop", NODES[0], "--replace", "--ca", ca, "--revoke", "eve", "--out", elsewhere.toString()))
                .contains("the node at 10.0.0.2:27101 got no new file")
                .contains("type, with its name: murmuration keys shop NAME=10.0.0.2:27101 --ca " + ca)
                .doesNotContain("is new", "at 10.0.0.1");
        assertThat(done("shop", "--ca", ca, "--user", "bob")).doesNotContain("got no new file", "is new");
    }

    @Test
    void aNodeKeepsItsPort() throws IOException {
        assertThat(done("shop", "beta=10.0.0.2", "--replace", "--ca", ca)).contains("copy it to 10.0.0.2:27101");
        assertThat(keys("beta").address()).isEqualTo("10.0.0.2:27101");

        assertThat(done("shop", "beta=10.0.0.7:7100", "--replace", "--ca", ca))
                .contains("beta had the address 10.0.0.2:27101 before");
        assertThat(keys("beta").address()).isEqualTo("10.0.0.7:7100");

        Files.delete(folder.resolve("beta.keys"));
        done("shop", "beta=10.0.0.2", "--replace", "--ca", ca);
        assertThat(keys("beta").address()).as("of the seeds").isEqualTo("10.0.0.2:27101");
        done("shop", "delta=10.0.0.2", "--ca", ca);
        assertThat(keys("delta").address()).as("another node").isEqualTo("10.0.0.2:7100");
    }

    @Test
    void aMistypedNameIsNotRevoked() throws IOException {
        byte[] before = Files.readAllBytes(Path.of(ca));

        assertThat(misused(NODES[0], "--ca", ca, "--replace", "--revoke", "betta"))
                .contains("there are no keys of betta here, but beta would get no new file")
                .contains("revoke beta if that is meant");
        assertThat(misused(with(NODES, "--ca", ca, "--replace", "--revoke", "beta")))
                .contains("the same command makes new keys for beta: name only those that stay");
        assertThat(Path.of(ca)).hasBinaryContent(before);

        assertThat(done("shop", with(NODES, "--ca", ca, "--replace", "--revoke", "anm")))
                .contains("anm had no file here: check the name");
        assertThat(done("shop", NODES[0], "--ca", ca, "--replace", "--revoke", "beta"))
                .doesNotContain("check the name", "got no new file");
    }

    @Test
    void aRevokedNameIsNotUsedAgain() throws IOException {
        assertThat(misused(with(NODES, "--ca", ca, "--revoke", "eve"))).contains("--revoke needs --replace");
        assertThat(misused(with(NODES, "--ca", ca, "--replace", "--revoke", "eve, bob")))
                .contains("node or user 'eve, bob' cannot be named");
        done("shop", with(NODES, "--ca", ca, "--replace", "--revoke", "eve"));

        assertThat(keys("alpha").revoked()).containsExactly("eve");
        assertThat(misused("--ca", ca, "--user", "eve")).contains("eve was revoked: choose another name");
        assertThat(done("shop", with(NODES, "--ca", ca, "--replace", "--revoke", "ann")))
                .as("a user has no gossip key")
                .doesNotContain("gossip key of");
    }

    @Test
    void allFilesAreWrittenOrNone() throws IOException {
        Path missing = folder.resolve("missing/next.keys");
        assertThat(refused("shop", with(NODES, "--ca", ca, "--replace", "--new-ca", missing.toString())))
                .contains("no keys were made: " + missing);

        Files.delete(folder.resolve("shop.crt"));
        Files.createDirectory(folder.resolve("shop.crt"));
        assertThat(refused("shop", with(NODES, "--ca", ca, "--replace", "--certificate")))
                .contains("shop.crt is a folder");
    }

    @ParameterizedTest
    @CsvSource({
        "alpha.keys, these are the keys of node alpha of cluster shop",
        "ann.keys, these are the keys of user ann of cluster shop",
        "shop.crt, these are not the keys of a CA",
        "., this is no key file"
    })
    void aFileWithoutCaIsNamed(String file, String why) throws IOException {
        Path given = folder.resolve(file);

        assertThat(misused("--ca", given.toString(), "--user", "bob")).contains("--ca " + given + ": " + why);
    }

    @Test
    void whatCannotBeAKeyIsNamed() throws IOException {
        assertThat(misused()).contains("no node is named: add alpha=10.0.0.1");
        assertThat(misused("alpha", "beta=10.0.0.2")).contains("node alpha has no address: write alpha=10.0.0.1");
        assertThat(misused("a=10.0.0.1", "a=10.0.0.2")).contains("node a is named twice");
        assertThat(misused("a=")).contains("address of node a");
        assertThat(misused("a=127.0.0.1", "--days", "0")).contains("choose 1 to 3650");
        assertThat(run(ExitCode.USAGE, "my shop", "a=127.0.0.1")).contains("cluster 'my shop' cannot be named");
        assertThat(run(ExitCode.USAGE, "a=127.0.0.1")).contains("the cluster's name is missing");
    }

    @Test
    void aSharedFileNamesNoNodeAndHasNoKeyOfTheCa(@TempDir Path other) throws IOException {
        assertThat(done("fleet", "--shared", "--out", other.toString())).contains("shared.keys  give it to all nodes");

        String text = Files.readString(other.resolve("shared.keys"));
        Keys shared = Keys.parse(text);
        assertThat(shared.subject()).hasToString("any node of cluster fleet");
        assertThat(shared.address()).isEmpty();
        assertThat(shared.seeds()).isEmpty();
        assertThat(shared.voters()).isZero();
        assertThat(text).containsOnlyOnce("BEGIN PRIVATE KEY");
        assertThat(shared.privateKey()).isNotEqualTo(new KeyText(Files.readString(other.resolve("ca.keys"))).key());
        assertThat(other.resolve("admin.keys")).exists();
    }

    @Test
    void aSharedFileIsRenewedLikeThatOfANodeButCannotBeRevoked() throws IOException {
        done("shop", "--shared", "--ca", ca);
        assertThat(refused("shop", "--shared", "--ca", ca)).contains("give --replace");
        assertThat(misused(with(NODES, "--ca", ca, "--replace", "--revoke", "shared")))
                .contains("cannot be revoked");
        assertThat(misused("shared=10.0.0.9", "--ca", ca, "--replace")).contains("has the keys of all nodes");
        assertThat(misused("shared=10.0.0.9", "--shared", "--ca", ca, "--replace"))
                .contains("would have the same file");

        assertThat(done("shop", with(NODES, "--ca", ca, "--replace", "--new-gossip-key")))
                .contains("shared got no new file", "murmuration keys shop --shared --ca " + ca + " --replace");
        assertThat(done("shop", "--shared", "--ca", ca, "--replace")).contains("copy it to each node");
        assertThat(keys("shared").gossipKeys()).isEqualTo(keys("alpha").gossipKeys());
    }
}
