package io.murmuration.arbiter.s3;

import akka.actor.typed.ActorSystem;
import akka.annotation.InternalApi;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.ArbiterProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/** Opens the arbiter of a URL that begins with {@code s3://}. */
@InternalApi
public final class S3Provider implements ArbiterProvider {

    @Override
    public boolean accepts(String url) {
        return url.startsWith("s3://");
    }

    @Override
    public Arbiter open(String url, String schema, ActorSystem<?> system) {
        return new S3Arbiter(Bucket.parse(url), null);
    }

    /** Opens it with these credentials in place of those that the SDK finds. */
    public static Arbiter openWith(String url, AwsCredentialsProvider credentials) {
        return new S3Arbiter(Bucket.parse(url), credentials);
    }
}
