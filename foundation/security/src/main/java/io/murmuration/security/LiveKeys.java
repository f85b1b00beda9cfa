package io.murmuration.security;

import io.murmuration.security.internal.Daemons;
import io.murmuration.security.key.Keys;
import io.murmuration.security.key.Subject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys in a file or folder, which are read again every 10 s. New ones are used only if they are
 * complete and fit together; until then the former ones stay in use. Thread-safe.
 *
 * <p>The contents are compared, not the times of change, and the file system is not asked to tell:
 * both miss changes of mounted secrets.
 */
public final class LiveKeys {

    /** Keys with the TLS context that is made of them. */
    public record Version(Keys keys, SSLContext context) {}

    private static final Logger LOG = LoggerFactory.getLogger(LiveKeys.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration WARNING = Duration.ofDays(30);
    private static final Duration WARN_AGAIN = Duration.ofDays(1);
    private static final Map<Path, LiveKeys> OPEN = new ConcurrentHashMap<>();

    private static final ScheduledExecutorService READER =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("murmuration-keys"));

    private final Path where;
    private final AtomicLong failures = new AtomicLong();
    private volatile Version current;
    private @Nullable ScheduledFuture<?> reading;
    private String lastFailure = "";
    private Instant warned = Instant.EPOCH;

    LiveKeys(Path where) {
        this(where, KeyFiles.read(where));
    }

    private LiveKeys(Path where, Keys keys) {
        this.where = where;
        this.current = versionOf(keys);
    }

    /** Returns keys that never change. */
    public static LiveKeys of(Keys keys) {
        return new LiveKeys(Path.of(""), keys);
    }

    /**
     * Returns the keys at a place. All callers of this process share them, and one thread reads
     * them again.
     *
     * @throws IllegalArgumentException if they cannot be read or used; the message says what to do
     */
    public static LiveKeys at(Path where) {
        return OPEN.computeIfAbsent(where.toAbsolutePath().normalize(), place -> {
            LiveKeys keys = new LiveKeys(place);
            keys.warnOfExpiry(Instant.now());
            long seconds = INTERVAL.toSeconds();
            keys.reading = READER.scheduleWithFixedDelay(
                    () -> keys.refresh(Instant.now()), seconds, seconds, TimeUnit.SECONDS);
            return keys;
        });
    }

    private static Version versionOf(Keys keys) {
        return new Version(keys, Tls.context(keys));
    }

    /**
     * Returns the keys at a place, which are not read again.
     *
     * @throws IllegalArgumentException if they cannot be read or used; the message says what to do
     */
    public static LiveKeys readOnce(Path where) {
        return new LiveKeys(where.toAbsolutePath());
    }

    /** Returns the place of the keys; empty if they were not read from one. */
    public String where() {
        return where.toString();
    }

    /** Returns a context whose new connections use the newest keys, for a server that keeps it. */
    public SSLContext renewedContext() {
        return new RenewedContext(this);
    }

    /** Returns the newest usable keys. */
    public Version current() {
        return current;
    }

    /** Returns how often changed keys could not be used. */
    public long failures() {
        return failures.get();
    }

    /** Reads the keys, and uses them if they have changed. */
    void refresh(Instant now) {
        try {
            Keys read = KeyFiles.read(where);
            if (!read.equals(current.keys())) {
                refuseOther(read.subject());
                boolean otherAuthority =
                        Collections.disjoint(read.authorities(), current.keys().authorities());
                current = versionOf(read);
                LOG.info("new keys in use: where={} of=\"{}\"", where, read);
                if (otherAuthority) {
                    LOG.warn(
                            "the new keys are of another CA, which the former ones did not trust: nodes with keys of "
                                    + "the former CA refuse this one. If that is not meant, put the former file back, "
                                    + "and make new ones with --ca: where={}",
                            where);
                }
            }
            lastFailure = "";
        } catch (IllegalArgumentException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(lastFailure)) {
                failures.incrementAndGet();
                LOG.error("new keys cannot be used, the former ones stay in use: {}", why);
            }
            lastFailure = why;
        }
        warnOfExpiry(now);
    }

    private void refuseOther(Subject subject) {
        if (!subject.equals(current.keys().subject())) {
            Subject own = current.keys().subject();
            throw new IllegalArgumentException("keys in " + where + " are of " + subject + ", but this is " + own
                    + ": put the file of " + (own.name().isEmpty() ? "this cluster" : own.name()) + " there");
        }
    }

    private void warnOfExpiry(Instant now) {
        Instant end = current.keys().end();
        boolean justExpired = now.isAfter(end) && !warned.isAfter(end);
        if (justExpired || (now.plus(WARNING).isAfter(end) && now.isAfter(warned.plus(WARN_AGAIN)))) {
            warned = now;
            String what = now.isAfter(end) ? "has expired, and others refuse it" : "expires soon";
            LOG.warn("the certificate {}: make new keys: where={} expires={}", what, where, end);
        }
    }
}
