package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** The memory of a process, as the kernel reports it; empty without {@code /proc}. */
final class ResidentMemory {

    private ResidentMemory() {}

    /** Its maximum so far, in KiB. */
    static OptionalLong peakKib(long process) {
        return read(process, "VmHWM:");
    }

    /** Its current value, in KiB. */
    static OptionalLong nowKib(long process) {
        return read(process, "VmRSS:");
    }

    private static OptionalLong read(long process, String field) {
        try {
            return Files.readAllLines(Path.of("/proc", Long.toString(process), "status")).stream()
                    .filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D+", "")))
                    .findFirst();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }
}
