package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The heap that another JVM has in use after a full collection. */
final class LiveHeap {

    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private LiveHeap() {}

    /** A histogram begins with a full collection, while {@code GC.run} may be concurrent. */
    static double mib(long pid) throws IOException, InterruptedException {
        String jcmd = Path.of(Home.java()).resolveSibling("jcmd").toString();
        Process process = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String histogram = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = TOTAL.matcher(histogram);
        if (process.waitFor() != 0 || !total.find()) {
            throw new IOException("jcmd has not told the heap of process " + pid + ": " + histogram);
        }
        return Long.parseLong(total.group(1)) / (1024.0 * 1024);
    }
}
