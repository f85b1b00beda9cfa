package io.murmuration.arbiter.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing here connects. The lab has the contract of all arbiters, on a real server. */
class BucketTest {

    @Test
    void aBucketAloneLeavesEndpointAndRegionToTheSdk() {
        assertThat(Bucket.parse("s3://backups")).isEqualTo(new Bucket("backups", "", null, null, false));
        assertThat(Bucket.parse("s3://backups/a/b/")).isEqualTo(new Bucket("backups", "a/b/", null, null, false));
    }

    @Test
    void anEndpointBringsARegionAndThePathStyleUnlessTheUrlSaysOtherwise() {
        URI store = URI.create("http://store:8333");

        assertThat(Bucket.parse("s3://backups/a?endpoint=http%3A%2F%2Fstore:8333"))
                .isEqualTo(new Bucket("backups", "a/", store, "us-east-1", true));
        assertThat(Bucket.parse("s3://backups/?endpoint=http://store:8333&region=north&path-style=false"))
                .isEqualTo(new Bucket("backups", "", store, "north", false));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://",
                "s3://KEY:HIDDEN@backups",
                "s3://backups/a/../b",
                "s3://backups?secret=HIDDEN",
                "s3://backups?region=a&region=b",
                "s3://backups?endpoint=store:8333",
                "s3://backups?endpoint=http://me:HIDDEN@store",
                "s3://backups?endpoint=http://store?token=HIDDEN",
                "s3://backups?endpoint=http://store/%HIDDEN"
            })
    void anInvalidUrlIsRefusedWithoutItsSecret(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Bucket.parse(url))
                .withMessageContaining("has an invalid URL")
                .withMessageNotContaining("HIDDEN")
                .withNoCause();
    }
}
