package io.murmuration.consul.internal.check;

import io.murmuration.services.api.Health;

/** The result of one run of a check, or one report. */
public record CheckOutcome(Health health, String output) {

    public CheckOutcome {
        output = output.length() <= CheckDefinition.TEXT
                ? output
                : output.substring(0, output.offsetByCodePoints(CheckDefinition.TEXT + 1, -1));
    }
}
