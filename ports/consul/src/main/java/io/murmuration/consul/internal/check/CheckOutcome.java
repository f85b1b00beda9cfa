package io.murmuration.consul.internal.check;

import io.murmuration.services.api.Health;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run of a check, or one report.
 *
 * @param redirect that the run has still to follow; null in its end result
 */
public record CheckOutcome(
        Health health, String output, @Nullable Redirect redirect) {

    public CheckOutcome(Health health, String output) {
        this(health, output, null);
    }

    public CheckOutcome {
        output = output.length() <= CheckDefinition.TEXT
                ? output
                : output.substring(0, output.offsetByCodePoints(CheckDefinition.TEXT + 1, -1));
    }
}
