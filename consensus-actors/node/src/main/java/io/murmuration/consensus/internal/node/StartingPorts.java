package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.consensus.machine.QuietTimes;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The ports of a node that have not served yet, for its readiness. A port that has served once no
 * longer counts, so the failure of another node cannot make this one unready. Thread-safe.
 */
public final class StartingPorts implements Extension {

    private static final ExtensionId<StartingPorts> ID = new ExtensionId<>() {
        @Override
        public StartingPorts createExtension(ActorSystem<?> system) {
            return new StartingPorts();
        }
    };

    private final SortedMap<String, String> reasons = new TreeMap<>();

    private QuietTimes quietTimes = QuietTimes.NONE;

    private StartingPorts() {}

    /** Returns those of a node. */
    public static StartingPorts get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Notes that the port for the clients of this product opens. */
    public synchronized void opens(String product) {
        reasons.put(product, "it is opening");
    }

    /** Notes for how long the settings of a port let its clients rely on their sessions. */
    public synchronized void allows(QuietTimes times) {
        quietTimes = quietTimes.max(times);
    }

    /** Returns the longest of those times, which counts where no record has the real ones. */
    synchronized QuietTimes quietTimes() {
        return quietTimes;
    }

    /** Notes why a port does not serve; empty if it does. */
    public synchronized void report(String product, String why) {
        reasons.computeIfPresent(product, (name, before) -> why.isEmpty() ? null : why);
    }

    /** Returns what the first port waits for; empty if all have served. */
    public synchronized Optional<String> notServing() {
        return reasons.entrySet().stream()
                .findFirst()
                .map(port -> "the port for clients of " + port.getKey() + " does not serve: " + port.getValue());
    }
}
