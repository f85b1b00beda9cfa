package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.job.Ticks;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What an {@link Effect} does beside changing the state. */
public sealed interface EffectPart {

    /** Sends a reply. */
    record Reply<R>(ActorRef<R> to, R answer) implements EffectPart {

        public Reply {
            Objects.requireNonNull(to, "the address of the reply is null");
            Objects.requireNonNull(answer, "the reply is null");
        }

        void send() {
            to.tell(answer);
        }
    }

    /**
     * Sets a reminder.
     *
     * @param missed null unless it is repeated after each delay
     */
    record Remind(
            String name,
            Duration delay,
            Object message,
            @Nullable MissedTicks missed,
            String trace) implements EffectPart {

        private static final Duration LONGEST = Duration.ofDays(36_525);

        public Remind {
            EntitySender.checkName("the name of a reminder", name, EntityKeys.NAME_BYTES);
            Objects.requireNonNull(message, "the message of a reminder is null");
            if (delay.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException("a reminder may be 100 years ahead, not " + delay);
            }
        }

        /** A time that has passed is due at once. */
        public static Remind once(String name, Duration delay, Object message) {
            return new Remind(name, delay.isNegative() ? Duration.ZERO : delay, message, null, Tracing.current());
        }

        public static Remind every(String name, Duration period, Object message, MissedTicks missed) {
            if (period.compareTo(Ticks.SHORTEST) < 0) {
                throw new IllegalArgumentException("the period of a reminder must be 100 ms or more, not " + period);
            }
            return new Remind(
                    name,
                    period,
                    message,
                    Objects.requireNonNull(missed, "the rule for missed ticks"),
                    Tracing.current());
        }
    }

    /** Cancels a reminder. */
    record Forget(String name) implements EffectPart {

        public Forget {
            EntitySender.checkName("the name of a reminder", name, EntityKeys.NAME_BYTES);
        }
    }

    /** Stores a message. */
    record Send<M>(EntitySender<M> sender, String id, M message, String trace) implements EffectPart {

        public Send(EntitySender<M> sender, String id, M message) {
            this(sender, id, message, Tracing.current());
        }

        public Send {
            Objects.requireNonNull(message, "the message is null");
        }
    }
}
