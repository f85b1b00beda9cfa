package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.arbiter.s3.S3Provider;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Each client has its credentials, region and endpoint, and so contacts only this server. */
@Tag("process")
@Tag("slow")
class SeaweedContractTest extends ServerContract {

    private static final String BUCKET = "backups";
    private static final String NO_METADATA = "aws.disableEc2Metadata";
    private static final String USERS = """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "test", "secretKey": "SECRET"}]}]}
            """;

    private LocalServer server;
    private S3Client admin;
    private int port;
    private String prefix;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        System.setProperty(NO_METADATA, "true");
        List<String> command = new ArrayList<>(List.of(
                LocalServer.program("weed"),
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=" + folder.resolve("filer.sock"),
                "-s3",
                "-s3.localSocket=" + folder.resolve("s3.sock"),
                "-s3.port.iceberg=0",
                "-s3.config=" + Files.writeString(folder.resolve("users.json"), USERS.replace("SECRET", PASSWORD))));
        List<Integer> ports = LocalServer.freePorts(8);
        int next = 0;
        for (String part : List.of("s3", "master", "volume", "filer")) {
            command.add("-" + part + ".port=" + ports.get(next++));
            command.add("-" + part + ".port.grpc=" + ports.get(next++));
        }
        port = ports.get(0);
        server = new LocalServer(folder, command);
        admin = S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .region(Region.US_EAST_1)
                .credentialsProvider(credentials("test"))
                .forcePathStyle(true)
                .build();
        server.awaitAnswer(() -> admin.createBucket(create -> create.bucket(BUCKET)));
        try (Arbiter first = connect(BUCKET + "/up", port, "test")) {
            server.awaitAnswer(() -> Arbiters.test(first, "probe"));
        }
    }

    @AfterAll
    void stop() {
        if (server != null) {
            server.close();
            admin.close();
        }
    }

    private static AwsCredentialsProvider credentials(String user) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(user, PASSWORD));
    }

    /** Racing writers wait a second for a lock of the server. */
    @Override
    int rounds() {
        return 3;
    }

    @Override
    int port() {
        return port;
    }

    @Override
    void createPlace(String place) {
        prefix = "clusters/" + place;
    }

    @Override
    Arbiter connect(int at, String user) {
        return connect(BUCKET + "/" + prefix, at, user);
    }

    private static Arbiter connect(String place, int at, String user) {
        return S3Provider.openWith(
                "s3://" + place + "?region=us-east-1&endpoint=http://127.0.0.1:" + at, credentials(user));
    }

    @Override
    long unfinished() {
        return admin.listMultipartUploads(list -> list.bucket(BUCKET).prefix(prefix + "/"))
                .uploads()
                .size();
    }

    @Test
    void aMissingBucketIsAFailureAndNoMissingRecord() {
        Arbiter elsewhere = closedLater(connect("missing", port, "test"));

        assertFails(elsewhere, () -> elsewhere.read("r"));
        assertFails(elsewhere, () -> elsewhere.get("f"));
    }

    @Test
    void whatLiesUnderALongerPrefixIsNotListed() throws IOException {
        closedLater(connect(BUCKET + "/" + prefix + "/deeper", port, "test")).put("f", out -> out.write(1));
        closedLater(connect(BUCKET + "/" + prefix + "-beside", port, "test")).put("f", out -> out.write(1));

        assertThat(arbiter.list("")).isEmpty();
    }
}
