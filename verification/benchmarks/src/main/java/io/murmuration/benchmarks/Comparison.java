package io.murmuration.benchmarks;

import io.murmuration.benchmarks.RateTable.Row;
import io.murmuration.benchmarks.store.Contender;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The result of a benchmark beside other systems.
 *
 * @param benchmark its name on the command line
 * @param load what the contenders had to do, in a few words
 * @param trait a further property of each contender, in a word or two
 * @param more fields that only the JSON output has, beside rates and figures
 * @param failures what could not be measured, and why
 */
record Comparison(
        String benchmark,
        String load,
        String trait,
        Function<Contender, String> traitOf,
        List<Row> rows,
        List<Figure> figures,
        Map<String, Object> more,
        List<String> failures) {

    /** Returns whether everything was measured, and every limit holds. */
    boolean holds() {
        return failures.isEmpty() && figures.stream().allMatch(Figure::holds);
    }
}
