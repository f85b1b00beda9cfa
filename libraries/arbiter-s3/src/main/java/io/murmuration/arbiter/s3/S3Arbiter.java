package io.murmuration.arbiter.s3;

import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.arbiter.Leftover;
import io.murmuration.consensus.internal.arbiter.Parts;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * An arbiter in a bucket. A file is an object of its name. A record is the object {@code
 * NAME@record}, and its version the ETag. That is a hash of the content, so the object begins with
 * a random line: otherwise a version could return, and a late swap would find it.
 */
final class S3Arbiter implements Arbiter {

    private static final Logger LOG = LoggerFactory.getLogger(S3Arbiter.class);

    private static final String RECORD = "@record";
    private static final int NONCE_BYTES = 37;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int ATTEMPTS = 5;

    /** The least that S3 takes. It takes 10,000 parts, which makes 48 GiB. */
    private static final int PART_BYTES = 5 << 20;

    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration SILENCE = Duration.ofSeconds(30);

    /** Ends a request for a part of which the server takes no more bytes. */
    private static final Duration REQUEST = Duration.ofMinutes(5);

    private static final AwsRequestOverrideConfiguration SOON = AwsRequestOverrideConfiguration.builder()
            .apiCallTimeout(Duration.ofSeconds(10))
            .build();

    private final Bucket bucket;
    private final @Nullable AwsCredentialsProvider credentials;
    private @Nullable S3Client client;

    /** @param credentials null for those that the SDK finds */
    S3Arbiter(Bucket bucket, @Nullable AwsCredentialsProvider credentials) {
        this.bucket = bucket;
        this.credentials = credentials;
    }

    /** The first call creates the client, because the SDK may ask a server for the region. */
    private synchronized S3Client client() {
        if (client == null) {
            S3ClientBuilder builder = S3Client.builder()
                    .httpClientBuilder(UrlConnectionHttpClient.builder()
                            .connectionTimeout(CONNECT)
                            .socketTimeout(SILENCE))
                    .overrideConfiguration(all -> all.apiCallAttemptTimeout(REQUEST))
                    .forcePathStyle(bucket.pathStyle())
                    // Many servers of others lack the newer checksums, and signed chunks.
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                    .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
            Optional.ofNullable(bucket.endpoint()).ifPresent(builder::endpointOverride);
            Optional.ofNullable(bucket.region()).map(Region::of).ifPresent(builder::region);
            if (credentials != null) {
                builder.credentialsProvider(credentials);
            }
            client = builder.build();
        }
        return client;
    }

    private <T> T call(Function<S3Client, T> request) throws IOException {
        try {
            return request.apply(client());
        } catch (SdkException | UncheckedIOException e) {
            throw failure(e);
        }
    }

    private IOException failure(Exception cause) {
        return new IOException(
                "the arbiter " + this + " cannot be used (" + cause.getMessage() + "): check that the bucket exists,"
                        + " and that this process has credentials to list, get, put and delete its objects",
                cause);
    }

    @Override
    public Optional<Stored> read(String record) throws IOException {
        Optional<Download> found = download(Arbiters.checkName(record) + RECORD, SOON);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        try (Download in = found.get()) {
            byte[] bytes = in.readNBytes(NONCE_BYTES + Arbiters.RECORD_BYTES);
            if (bytes.length < NONCE_BYTES || in.read() >= 0) {
                throw new IOException(
                        "the record " + locate(record + RECORD) + " is damaged: stop all instances, and delete it");
            }
            return Optional.of(
                    new Stored(in.body.response().eTag(), Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length)));
        }
    }

    @Override
    public Optional<String> swap(String record, @Nullable String expected, byte[] bytes) throws IOException {
        Arbiters.checkRecord(record, bytes);
        if (expected != null && (expected.isBlank() || expected.equals("*"))) {
            return Optional.empty(); // Servers take these for any version.
        }
        byte[] object = ByteBuffer.allocate(NONCE_BYTES + bytes.length)
                .put((UUID.randomUUID() + "\n").getBytes(StandardCharsets.US_ASCII))
                .put(bytes)
                .array();
        PutObjectRequest.Builder put = PutObjectRequest.builder()
                .bucket(bucket.name())
                .key(bucket.prefix() + record + RECORD)
                .overrideConfiguration(SOON);
        PutObjectRequest request = (expected == null ? put.ifNoneMatch("*") : put.ifMatch(expected)).build();
        return call(s3 -> {
            for (int attempt = 1; ; attempt++) {
                try {
                    return Optional.of(s3.putObject(request, body(object, object.length, () -> {}))
                            .eTag());
                } catch (S3Exception e) {
                    if (e.statusCode() == PRECONDITION_FAILED || e instanceof NoSuchKeyException) {
                        return Optional.empty();
                    }
                    // Amazon answers so while another write is under way, which may yet fail.
                    if (e.statusCode() != CONFLICT || attempt == ATTEMPTS) {
                        throw e;
                    }
                }
            }
        });
    }

    private static RequestBody body(byte[] bytes, int length, Runnable sent) {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(bytes, 0, length) {
                    @Override
                    public synchronized int read(byte[] into, int offset, int most) {
                        sent.run();
                        return super.read(into, offset, most);
                    }
                },
                length,
                "application/octet-stream");
    }

    @Override
    public void put(String file, Content content) throws IOException {
        Upload upload = new Upload(Arbiters.checkName(file), content);
        try {
            Parts.split(content, PART_BYTES, upload);
        } catch (IOException | RuntimeException e) {
            if (upload.id != null) {
                abort(upload.key, upload.id);
            }
            throw e;
        }
    }

    /** Puts a file of one part at once, and a larger one as a multipart upload. */
    private final class Upload implements Parts.Sink {

        private final String file;
        private final String key;
        private final Content content;
        private final List<CompletedPart> parts = new ArrayList<>();
        private @Nullable String id;

        Upload(String file, Content content) {
            this.content = content;
            this.file = file;
            this.key = bucket.prefix() + file;
        }

        @Override
        public void take(int place, byte[] bytes, int length, boolean last) throws IOException {
            if (place == 0 && last) {
                call(s3 -> s3.putObject(put -> put.bucket(bucket.name()).key(key), body(bytes, length, content::sent)));
                return;
            }
            if (place == 0) {
                abortLeftovers(file);
                id = call(s3 -> s3.createMultipartUpload(
                                put -> put.bucket(bucket.name()).key(key)))
                        .uploadId();
            }
            String tag = call(s3 -> s3.uploadPart(
                            put -> put.bucket(bucket.name())
                                    .key(key)
                                    .uploadId(id)
                                    .partNumber(place + 1),
                            body(bytes, length, content::sent)))
                    .eTag();
            parts.add(CompletedPart.builder().partNumber(place + 1).eTag(tag).build());
            if (last) {
                call(s3 -> s3.completeMultipartUpload(put ->
                        put.bucket(bucket.name()).key(key).uploadId(id).multipartUpload(all -> all.parts(parts))));
            }
        }
    }

    /** S3 tells when an upload began, but not when it last grew, so its beginning counts. */
    private void abortLeftovers(String file) {
        try {
            List<Leftover<MultipartUpload>> unfinished = new ArrayList<>();
            long now = System.currentTimeMillis();
            for (MultipartUpload each : call(s3 -> s3.listMultipartUploads(
                            list -> list.bucket(bucket.name()).prefix(bucket.prefix())))
                    .uploads()) {
                String name = each.key().substring(bucket.prefix().length());
                long began = each.initiated() == null ? now : each.initiated().toEpochMilli();
                unfinished.add(new Leftover<>(each, name, began));
            }
            Leftover.abandoned(unfinished, file, Leftover.FILES_KEPT)
                    .forEach(each -> abort(each.key(), each.uploadId()));
        } catch (IOException e) {
            LOG.warn("unfinished backups were not deleted: reason={}", e.getMessage());
        }
    }

    private void abort(String key, String id) {
        try {
            call(s3 -> s3.abortMultipartUpload(
                    abort -> abort.bucket(bucket.name()).key(key).uploadId(id).overrideConfiguration(SOON)));
        } catch (IOException e) {
            LOG.warn("an unfinished backup was not deleted: key={} reason={}", key, e.getMessage());
        }
    }

    @Override
    public InputStream get(String file) throws IOException {
        return new BufferedInputStream(
                download(Arbiters.checkName(file), null).orElseThrow(() -> new NoSuchFileException(locate(file))));
    }

    private Optional<Download> download(String name, @Nullable AwsRequestOverrideConfiguration limits)
            throws IOException {
        return call(s3 -> {
            try {
                return Optional.of(new Download(s3.getObject(get ->
                        get.bucket(bucket.name()).key(bucket.prefix() + name).overrideConfiguration(limits))));
            } catch (NoSuchKeyException missing) {
                return Optional.empty();
            }
        });
    }

    /** The JDK's client takes a connection that breaks for the end of the body. */
    private final class Download extends InputStream {

        private final ResponseInputStream<GetObjectResponse> body;
        private long missing;

        Download(ResponseInputStream<GetObjectResponse> body) {
            this.body = body;
            this.missing = Optional.ofNullable(body.response().contentLength()).orElse(0L);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            try {
                int read = body.read(into, offset, length);
                if (read < 0 && missing > 0) {
                    throw new IOException("the answer has ended " + missing + " bytes early");
                }
                missing -= Math.max(read, 0);
                return read;
            } catch (IOException | SdkException e) {
                throw failure(e);
            }
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }

    @Override
    public void delete(String file) throws IOException {
        String key = bucket.prefix() + Arbiters.checkName(file);
        call(s3 -> s3.deleteObject(delete -> delete.bucket(bucket.name()).key(key)));
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return call(s3 -> s3
                .listObjectsV2Paginator(list -> list.bucket(bucket.name())
                        .prefix(bucket.prefix() + prefix)
                        .delimiter("/"))
                .contents()
                .stream()
                .map(object -> object.key().substring(bucket.prefix().length()))
                .filter(name -> !name.isEmpty() && !name.endsWith(RECORD))
                .sorted()
                .toList());
    }

    @Override
    public String locate(String file) {
        return bucket.locate(file);
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public String toString() {
        return bucket.locate("");
    }
}
