package io.murmuration.membership;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.ExtensionSetup;
import io.murmuration.membership.transport.Sealing;
import io.murmuration.membership.transport.Transport;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a node: clock, random seeds and network. There is one for each actor system.
 * Thread-safe. A test can replace it. Sessions, leases, elections and failure detection then use
 * the test's clock.
 *
 * <p>Timers are not part of it. They use Akka's scheduler, which {@code
 * akka.scheduler.implementation} names. Both must show the same time.
 *
 * @param nanoClock monotonic time in nanoseconds, like {@link System#nanoTime}; called from any
 *     thread
 * @param seeds source of seeds for random generators and of ids; no two calls on any node may
 *     return the same value
 * @param transport creates the transport of membership packets
 * @param wallMicros the wall clock in microseconds since 1970, for {@link Clocks} and {@link
 *     SharedState}; called from any thread
 */
public record Surroundings(
        LongSupplier nanoClock,
        LongSupplier seeds,
        Function<MembershipSettings.Network, Transport> transport,
        LongSupplier wallMicros)
        implements Extension {

    /** Uses the wall clock of the machine. */
    public Surroundings(
            LongSupplier nanoClock, LongSupplier seeds, Function<MembershipSettings.Network, Transport> transport) {
        this(nanoClock, seeds, transport, Surroundings::machineMicros);
    }

    private static long machineMicros() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    }

    /**
     * Returns the environment of {@code system}: that of the machine, unless {@link #setup} has
     * replaced it.
     */
    public static Surroundings of(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /**
     * Returns a setup with which {@link #of} returns {@code surroundings}. Pass it to a new actor
     * system.
     */
    public static ExtensionSetup<Surroundings> setup(Surroundings surroundings) {
        return new Setup(surroundings);
    }

    /** Returns the environment of the machine, without keys. */
    public static Surroundings machine() {
        return machine(null);
    }

    private static Surroundings machine(@Nullable Sealing sealing) {
        SecureRandom random = new SecureRandom();
        return new Surroundings(System::nanoTime, random::nextLong, network -> network.makeTransport(sealing));
    }

    /** Returns the current time of the clock. */
    public long nowNanos() {
        return nanoClock.getAsLong();
    }

    private static final class Id extends ExtensionId<Surroundings> {

        private static final Id INSTANCE = new Id();

        @Override
        public Surroundings createExtension(ActorSystem<?> system) {
            SecuritySettings security = SecuritySettings.from(system.settings().config());
            return machine(security.keys() == null ? null : new Sealing(security.keys(), security.acceptOpen()));
        }
    }

    private static final class Setup extends ExtensionSetup<Surroundings> {

        Setup(Surroundings surroundings) {
            super(Id.INSTANCE, system -> surroundings);
        }
    }
}
