package io.murmuration.consul.internal.agent;

import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.catalog.CheckResult;
import io.murmuration.consul.internal.catalog.Details;
import io.murmuration.consul.internal.check.RunningCheck;
import io.murmuration.services.Registration;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.internal.OwnInstance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An instance that was registered at this port, with its running checks. For the port's thread. */
final class LocalInstance {

    /** An output may change with each run, so a change of it alone is not written at once. */
    private static final Duration NEW_OUTPUT = Duration.ofMinutes(1);

    final Map<String, RunningCheck> checks = new LinkedHashMap<>();
    Description description;

    /** Completed when the catalogue has what was last published. */
    CompletionStage<?> published = PortThread.done();

    private final Services services;
    private final PortThread thread;
    private @Nullable Registration registration;
    private OwnInstance.@Nullable Stated stated;
    private @Nullable Runnable callOffOutput;

    LocalInstance(Description description, Services services, PortThread thread) {
        this.description = description;
        this.services = services;
        this.thread = thread;
    }

    Kept kept() {
        return new Kept(
                description,
                checks.values().stream()
                        .map(check -> new Kept.Check(
                                check.definition(),
                                check.client(),
                                check.result().health()))
                        .toList());
    }

    Details details() {
        return new Details(
                description.id(),
                description.address(),
                description.more(),
                checks.values().stream().map(RunningCheck::result).toList());
    }

    /** Writes the instance to the catalogue, unless it is there as it is. */
    void publish() {
        forgetOutput();
        Details details = details();
        Health health = CheckResult.worst(details.checks());
        String reason = health == Health.PASSING
                ? ""
                : details.checks().stream()
                        .filter(check -> check.health() == health)
                        .findFirst()
                        .map(check -> check.output().isEmpty()
                                ? check.name() + " is " + CheckResult.word(health)
                                : check.output())
                        .orElse("");
        OwnInstance.Stated next =
                new OwnInstance.Stated(description.definition(), health, reason, details.encode(), Details.SHORTEN);
        if (next.equals(stated)) {
            return;
        } else if (registration == null) {
            registration = services.registerStated(next);
            published = registration.registered();
        } else {
            published = registration.state(next);
        }
        stated = next;
    }

    void publishOutput() {
        if (callOffOutput == null) {
            callOffOutput = thread.after(NEW_OUTPUT, this::publish);
        }
    }

    private void forgetOutput() {
        if (callOffOutput != null) {
            callOffOutput.run();
            callOffOutput = null;
        }
    }

    void stop() {
        forgetOutput();
        checks.values().forEach(RunningCheck::stop);
    }

    /** Removes the instance from the catalogue. */
    CompletionStage<?> withdraw() {
        Registration ended = registration;
        registration = null;
        stated = null;
        return ended == null ? PortThread.done() : ended.deregister();
    }
}
