package io.murmuration.benchmarks;

import io.murmuration.benchmarks.RateTable.Row;
import io.murmuration.benchmarks.load.Window;
import io.murmuration.benchmarks.store.Plan.Part;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The rates of the stores. */
final class StoreTable {

    private StoreTable() {}

    /** Returns a row for each load and contender; none if no rates were wanted. */
    static List<Row> rows(StoreResults results) {
        List<Row> rows = new ArrayList<>();
        for (Part part : List.of(Part.WRITES, Part.READS)) {
            if (results.plan().parts().contains(part)) {
                for (int inFlight : results.concurrencies(part)) {
                    for (String name : results.names()) {
                        List<Window> windows = results.windows(name, part, inFlight);
                        if (!windows.isEmpty()) {
                            rows.add(new Row(StoreResults.label(part, inFlight), name, keys(part, inFlight), windows));
                        }
                    }
                }
            }
        }
        return rows;
    }

    private static Map<String, Object> keys(Part part, int inFlight) {
        Map<String, Object> keys = new LinkedHashMap<>();
        keys.put("operation", part == Part.WRITES ? "write" : "read");
        keys.put("in_flight", inFlight);
        return keys;
    }
}
