/** The arbiter in a bucket of S3. It has no public API: a URL selects it. */
@NullMarked
package io.murmuration.arbiter.s3;

import org.jspecify.annotations.NullMarked;
