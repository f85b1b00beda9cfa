package io.murmuration.consensus.internal.worker;

import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Carries OpenTelemetry's context from the sender of a message to its actor, if the application has
 * that API. A context travels as the lines of W3C's headers. The toolkit makes no spans.
 */
final class Tracing {

    /** A context is current on this thread until this is closed. */
    @FunctionalInterface
    interface Scope {
        void close();
    }

    /** Baggage is left out of a context that would be longer. */
    private static final int MAX_CHARS = 1_024;

    private static final boolean IS_PRESENT = isPresent();
    private static final Scope NONE = () -> {};

    private Tracing() {}

    private static boolean isPresent() {
        try {
            Class.forName("io.opentelemetry.api.trace.Span", false, Tracing.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    /** Returns the context of this thread; empty if it has none. */
    static String current() {
        return IS_PRESENT ? Api.current() : "";
    }

    static Scope enter(String trace) {
        return IS_PRESENT && !trace.isEmpty() ? Api.enter(trace) : NONE;
    }

    /** Only this class refers to the API, so it is loaded only if that is there. */
    private static final class Api implements TextMapGetter<String> {

        private static final TextMapPropagator SPAN = W3CTraceContextPropagator.getInstance();
        private static final TextMapPropagator ALL =
                TextMapPropagator.composite(SPAN, W3CBaggagePropagator.getInstance());

        static String current() {
            String all = lines(ALL);
            return all.length() <= MAX_CHARS
                    ? all
                    : lines(SPAN).lines().findFirst().orElse("");
        }

        private static String lines(TextMapPropagator propagator) {
            StringJoiner lines = new StringJoiner("\n");
            propagator.inject(Context.current(), lines, (carrier, key, value) -> lines.add(key + ":" + value));
            return lines.toString();
        }

        @SuppressWarnings("MustBeClosedChecker") // the caller closes it
        static Scope enter(String trace) {
            return ALL.extract(Context.root(), trace, new Api()).makeCurrent()::close;
        }

        @Override
        @SuppressWarnings("deprecation") // older versions of the API have no default
        public Iterable<String> keys(String lines) {
            return ALL.fields();
        }

        @Override
        public @Nullable String get(@Nullable String lines, String key) {
            return Objects.requireNonNullElse(lines, "")
                    .lines()
                    .filter(line -> line.startsWith(key + ":"))
                    .map(line -> line.substring(key.length() + 1))
                    .findFirst()
                    .orElse(null);
        }
    }
}
