package io.murmuration.benchmarks.store;

import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A certificate of 127.0.0.1 and its CA, for other stores with TLS. All their servers and clients
 * share it.
 *
 * @param folder of the PEM files
 */
record PeerKeys(Path folder) {

    private static final String CA = "ca.pem";
    private static final String BEGIN = "-----BEGIN ";

    /** Returns the files of a cluster, which are written if there are none yet. */
    static PeerKeys of(Site site) throws IOException {
        Path folder = Files.createDirectories(site.folder(0)).resolve("tls");
        if (!Files.exists(folder.resolve(CA))) {
            Files.createDirectories(folder);
            Instant now = Instant.now();
            String text = Authority.create("peers", now).node("server", Site.HOST + ":1", Duration.ofDays(1), now);
            List<String> certificates = new ArrayList<>();
            String key = "";
            for (String block : text.split("(?=" + BEGIN + ")", -1)) {
                if (block.startsWith(BEGIN + "CERTIFICATE")) {
                    certificates.add(block);
                } else if (block.startsWith(BEGIN + "PRIVATE KEY")) {
                    key = block;
                }
            }
            write(folder.resolve("server.key"), key);
            write(folder.resolve("server.pem"), certificates.get(0));
            write(folder.resolve("both.pem"), key + certificates.get(0));
            write(folder.resolve(CA), certificates.get(1));
        }
        return new PeerKeys(folder);
    }

    /** Returns the files of a cluster whose servers have started. */
    static PeerKeys in(Site site) {
        return new PeerKeys(site.folder(0).resolve("tls"));
    }

    private static void write(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardCharsets.US_ASCII);
    }

    String file(String name) {
        return folder.resolve(name).toString();
    }
}
