package io.murmuration.agent.cli;

import io.murmuration.consensus.log.FileErrors;
import io.murmuration.membership.member.Address;
import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Certificates;
import io.murmuration.security.key.Keys;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes the keys of a cluster: one file for each node or for all, and one for each user. */
@Command(
        name = "keys",
        description = "Makes keys for the nodes and users of a cluster, with which all connections are encrypted.",
        mixinStandardHelpOptions = true)
final class KeysCommand implements Callable<Integer> {

    private static final String CA = "ca";
    private static final String CERTIFICATE = ".crt";
    private static final String ADMIN = "admin";
    private static final int PORT = 7100;
    private static final int MAX_VOTERS = 5;
    private static final int DAYS = 365;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "The cluster's name.")
    private String cluster = "";

    @Parameters(
            index = "1..*",
            paramLabel = "NODE=ADDRESS",
            description = "A node, and where others reach its gossip: HOST or HOST:PORT (default port: 7100).")
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--shared",
            description = "Make shared.keys, one file for all nodes, whatever their names and addresses are.")
    private boolean shared;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "A person or program that asks the nodes. Repeatable. A new cluster has user admin.")
    private List<String> users = new ArrayList<>();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "The CA of the cluster, to add nodes and users or to renew their keys. Without it a new one "
                    + "is made.")
    private @Nullable Path authorityFile;

    @Mixin
    private KeyChange change = new KeyChange();

    @Option(
            names = "--certificate",
            description = "Also write CLUSTER.crt, the certificate of the CA. It is no secret: browsers need it, and "
                    + "users with a password or a token.")
    private boolean certificate;

    @Option(names = "--days", paramLabel = "N", description = "How long the keys are valid (default: 365).")
    private int days = DAYS;

    @Option(names = "--out", paramLabel = "DIR", description = "Where the files are written (default: here).")
    private Path folder = Path.of("");

    @Option(names = "--replace", description = "Replace files that exist, to renew keys.")
    private boolean replace;

    @Override
    public Integer call() {
        if (days < 1 || days > 3650) {
            throw new CommandFailure(ExitCode.USAGE, "--days " + days + ": choose 1 to 3650");
        }
        if (cluster.indexOf('=') >= 0) {
            throw new CommandFailure(
                    ExitCode.USAGE, "the cluster's name is missing: write it first, as in keys shop " + cluster);
        }
        if (!Files.isDirectory(folder.toAbsolutePath())) {
            throw new CommandFailure(ExitCode.USAGE, "--out " + folder + " does not exist: create it first");
        }
        try {
            make(Instant.now());
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "no keys were made: " + FileErrors.text(e), e);
        }
    }

    /** Makes all files or none. */
    private void make(Instant now) throws IOException {
        KeyFolder before = new KeyFolder(folder, cluster);
        Authority known = authorityFile == null ? null : read(authorityFile);
        Map<String, String> addresses = addresses(before, known);
        Authority authority;
        if (authorityFile == null || known == null) {
            authority = found(addresses, before, now);
        } else {
            boolean complete = replace && !addresses.isEmpty();
            KeyFolder.Named made = new KeyFolder.Named(addresses, users);
            authority =
                    change.apply(known, new KeyChange.Asked(authorityFile, complete, plain(made), made), before, now);
        }
        Map<String, String> texts = texts(authority, addresses, now);
        Map<Path, String> files = new LinkedHashMap<>(change.files());
        if (known == null) {
            files.put(before.target(CA), authority.toText());
        }
        texts.forEach((name, text) -> {
            Path target = before.target(name);
            before.refuseLoss(target, replace, known != null);
            if (files.keySet().stream().anyMatch(other -> isSame(other, target))) {
                throw new IllegalArgumentException("two files would be named " + target + ": choose another name");
            }
            files.put(target, text);
        });
        addCertificate(files, authority);
        write(files);

        PrintWriter out = spec.commandLine().getOut();
        if (known == null) {
            out.println(before.target(CA) + "  signs further keys: keep it away from the nodes");
        }
        texts.forEach((name, text) ->
                out.println(before.target(name) + "  " + use(name, addresses.get(name), before.of(name), text)));
        if (files.containsKey(certificateFile())) {
            out.println(certificateFile() + "  certificate of the CA, no secret");
        }
        if (known != null) {
            notes(before, authority, new KeyFolder.Named(addresses, users)).forEach(out::println);
        }
        out.flush();
    }

    private static boolean isSame(Path one, Path other) {
        return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
    }

    private Authority read(Path file) throws IOException {
        Authority authority;
        try {
            authority = Authority.parse(KeyFolder.text(file));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--ca " + file + ": " + e.getMessage(), e);
        }
        if (!authority.cluster().equals(cluster)) {
            throw new IllegalArgumentException(
                    file + " is the CA of cluster " + authority.cluster() + ", not of " + cluster);
        }
        return authority;
    }

    /** Returns the whole addresses of the named nodes. */
    private Map<String, String> addresses(KeyFolder before, @Nullable Authority known) {
        Map<String, String> addresses = new LinkedHashMap<>();
        for (String node : nodes) {
            int end = node.indexOf('=');
            if (end < 0) {
                throw new IllegalArgumentException("node " + node + " has no address: write " + node
                        + "=10.0.0.1, or --user " + node + " for a user");
            }
            String name = node.substring(0, end);
            List<String> seeds = known == null ? List.of() : known.seeds();
            String whole = address(name, node.substring(end + 1), before, seeds);
            if (addresses.containsValue(whole)) {
                throw new IllegalArgumentException("two nodes have the address " + whole
                        + ": name a port for each, as in " + name + "=127.0.0.1:7101");
            }
            if (addresses.put(name, whole) != null) {
                throw new IllegalArgumentException("node " + name + " is named twice");
            }
        }
        if (shared && addresses.put(KeyFolder.SHARED, "") != null) {
            throw new IllegalArgumentException("--shared and node " + KeyFolder.SHARED + " would have the same file: "
                    + "choose another name for the node");
        }
        boolean named = addresses.containsKey(KeyFolder.SHARED) || users.contains(KeyFolder.SHARED);
        if (named && before.of(KeyFolder.SHARED) != null && before.isShared(KeyFolder.SHARED) != shared) {
            throw new IllegalArgumentException(before.target(KeyFolder.SHARED) + " has the keys of "
                    + (shared ? "one node or user: choose another folder with --out" : "all nodes: give --shared"));
        }
        return addresses;
    }

    private String address(String name, String typed, KeyFolder before, List<String> seeds) {
        String text = typed.replaceFirst("^\\[([^:\\]]+)]", "$1");
        boolean hasPort = text.matches("(\\[.*]|[^:]*):\\d+");
        String host = text.indexOf(':') >= 0 && !hasPort && !text.startsWith("[") ? "[" + text + "]" : text;
        int port = hasPort || !replace ? PORT : before.formerPort(name, host, seeds, PORT);
        try {
            return Address.parse(hasPort ? text : host + ":" + port).toString();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("address of node " + name + ": " + e.getMessage(), e);
        }
    }

    /** Makes the CA of a new cluster. */
    private Authority found(Map<String, String> addresses, KeyFolder before, Instant now) {
        change.refuseWithoutAuthority();
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("no node is named: add alpha=10.0.0.1, for a node alpha at that "
                    + "address, --shared for one file that all nodes use, or --ca FILE for users of a cluster that "
                    + "has keys");
        }
        Authority authority = Authority.create(cluster, now);
        before.refuseOtherAuthority(CA);
        if (!users.contains(ADMIN)) {
            users.add(0, ADMIN);
        }
        List<String> seeds =
                addresses.values().stream().filter(each -> !each.isEmpty()).toList();
        return seeds.isEmpty() ? authority : authority.planned(seeds, voters(seeds.size()));
    }

    /** An even number of voters survives no more failures than one fewer. */
    private static int voters(int nodes) {
        return Math.min(MAX_VOTERS, nodes % 2 == 0 ? nodes - 1 : nodes);
    }

    /** Returns the texts of the files of all nodes and users by their names. */
    private Map<String, String> texts(Authority authority, Map<String, String> addresses, Instant now) {
        Map<String, String> texts = new LinkedHashMap<>();
        Duration life = Duration.ofDays(days);
        addresses.forEach((name, address) -> add(
                texts,
                authority,
                name,
                address.isEmpty() ? authority.anyNode(life, now) : authority.node(name, address, life, now)));
        users.forEach(user -> add(texts, authority, user, authority.user(user, life, now)));
        return texts;
    }

    private static void add(Map<String, String> texts, Authority authority, String name, String text) {
        if (authority.isRevoked(name)) {
            throw new IllegalArgumentException(name + " was revoked: choose another name");
        }
        if (name.equals(CA) || texts.putIfAbsent(name, text) != null) {
            throw new IllegalArgumentException(
                    "two files would be named " + name + KeyFolder.ENDING + ": choose another name");
        }
    }

    private Path certificateFile() {
        return folder.resolve(cluster + CERTIFICATE);
    }

    /** Adds the certificate of the CA if it is wanted, or there in another version. */
    private void addCertificate(Map<Path, String> files, Authority authority) throws IOException {
        Path file = certificateFile();
        String text = authority.certificateText();
        boolean exists = Files.exists(file);
        if (certificate && exists && !replace) {
            throw new CommandFailure(
                    ExitCode.FAILED, file + " exists, nothing was written: give --replace to renew it");
        }
        if (certificate
                || (replace
                        && Files.isRegularFile(file)
                        && !KeyFolder.text(file).equals(text))) {
            files.put(file, text);
        }
    }

    /** Writes all files beside their places before it puts the first in place. */
    private static void write(Map<Path, String> files) throws IOException {
        Map<Path, Path> places = new LinkedHashMap<>();
        try {
            for (Map.Entry<Path, String> file : files.entrySet()) {
                Path place = file.getKey();
                if (Files.isDirectory(place)) {
                    throw new IOException(place + " is a folder");
                }
                Path beside = place.resolveSibling(place.getFileName() + ".new");
                SecretFile.write(beside, file.getValue());
                if (place.toString().endsWith(CERTIFICATE)) {
                    SecretFile.share(beside);
                }
                places.put(beside, place);
            }
            for (Map.Entry<Path, Path> each : places.entrySet()) {
                Files.move(each.getKey(), each.getValue(), StandardCopyOption.REPLACE_EXISTING);
            }
        } finally {
            for (Path beside : places.keySet()) {
                Files.deleteIfExists(beside);
            }
        }
    }

    /** Says what to do with a file. */
    private String use(String name, @Nullable String address, @Nullable Keys former, String text) {
        if (address == null) {
            return "user " + name
                    + (name.equals(ADMIN)
                            ? ", who may do everything"
                            : ", who sees members and metrics; for more: murmuration user grant " + name + " ROLE");
        }
        if (address.isEmpty() && former == null) {
            return "give it to all nodes, as murmuration.security.keys or with node --keys, and set the host of each";
        }
        String copy = address.isEmpty()
                ? "copy it to each node"
                : "copy it to " + (address.endsWith(":" + PORT) ? address.replaceFirst(":\\d+$", "") : address);
        return former == null
                ? copy + ", then: murmuration node --keys " + name + KeyFolder.ENDING
                : copy + ", which then logs: new keys in use, serial "
                        + Certificates.serialOf(Keys.parse(text).chain().get(0));
    }

    private List<String> notes(KeyFolder before, Authority authority, KeyFolder.Named made) {
        List<String> notes = new ArrayList<>(change.notes());
        if (!replace) {
            return notes;
        }
        List<X509Certificate> trusted = authority.certificates();
        notes.add("trusted: " + Certificates.namesOf(trusted));
        notes.addAll(before.changes(authority, made));
        boolean ofAuthority = change.ofAuthority() || trusted.size() > 1;
        if (!made.nodes().isEmpty() && (ofAuthority || change.option() != null)) {
            KeyFolder.Named leftOut = before.leftOut(authority, made, ofAuthority);
            leftOut.nodes().forEach((name, address) -> notes.add(name + " got no new file"));
            leftOut.users().forEach(name -> notes.add(name + " got no new file"));
            if (!leftOut.nodes().isEmpty() || !leftOut.users().isEmpty()) {
                notes.add("unless they are gone, type: " + plain(leftOut));
            }
            for (String seed : before.unnamed(authority, made)) {
                notes.add("the node at " + seed + " got no new file: unless it is gone, type, with its name: "
                        + plain(new KeyFolder.Named(Map.of("NAME", seed), List.of())));
            }
        }
        return notes;
    }

    /** Returns the command that makes files for these as the CA is now, without a change. */
    private String plain(KeyFolder.Named named) {
        StringBuilder command = new StringBuilder("murmuration keys " + cluster);
        named.nodes()
                .forEach((name, address) ->
                        command.append(address.isEmpty() ? " --shared" : " " + name + "=" + address));
        named.users().forEach(name -> command.append(" --user ").append(name));
        command.append(" --ca ").append(authorityFile).append(" --replace");
        if (days != DAYS) {
            command.append(" --days ").append(days);
        }
        if (!folder.toString().isEmpty()) {
            command.append(" --out ").append(folder);
        }
        return command.toString();
    }
}
