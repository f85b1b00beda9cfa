package io.murmuration.lab.scenario;

import io.murmuration.lab.simulation.Moment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a scenario.
 *
 * @param name name of the scenario
 * @param question its question
 * @param held whether the answer is yes
 * @param figures results by name, in display order; numbers, booleans and strings
 * @param timeline the events of a representative run
 * @param picture text to show unchanged, such as a histogram; may be empty
 */
public record ScenarioResult(
        String name,
        String question,
        boolean held,
        Map<String, Object> figures,
        List<Moment> timeline,
        List<String> picture) {

    /** The name of the figure that describes the violations, if there are any. */
    public static final String BROKEN = "broken";

    /** Collects the figures and requirements of a scenario. */
    static final class Builder {

        private final Scenario scenario;
        private final Map<String, Object> figures = new LinkedHashMap<>();
        private final List<Moment> timeline = new ArrayList<>();
        private final List<String> picture = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();

        Builder(Scenario scenario) {
            this.scenario = scenario;
        }

        Builder figure(String name, Object value) {
            figures.put(name, value);
            return this;
        }

        /** Adds a requirement. If {@code holds} is false, the scenario fails with this message. */
        Builder require(boolean holds, String message) {
            if (!holds && violations.size() < MAX_VIOLATIONS) {
                violations.add(message);
            }
            return this;
        }

        Builder timeline(List<Moment> moments) {
            timeline.addAll(moments);
            return this;
        }

        Builder picture(List<String> lines) {
            picture.addAll(lines);
            return this;
        }

        ScenarioResult build() {
            if (!violations.isEmpty()) {
                figures.put(BROKEN, String.join("; ", violations));
            }
            return new ScenarioResult(
                    scenario.name(), scenario.question(), violations.isEmpty(), figures, timeline, picture);
        }

        private static final int MAX_VIOLATIONS = 5;
    }
}
