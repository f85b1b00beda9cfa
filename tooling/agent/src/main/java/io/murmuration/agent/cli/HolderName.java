package io.murmuration.agent.cli;

import io.murmuration.security.text.SavedText;
import java.io.IOException;
import java.nio.file.Path;

/** The name that others see of a command which holds or waits for something. */
final class HolderName {

    /** Linux has the name of the machine here; asking for it by Java may wait for DNS. */
    private static final Path HOST = Path.of("/proc/sys/kernel/hostname");

    private HolderName() {}

    /** Returns the command with its process and, where it is known, the machine. */
    static String of(String command) {
        String host = host();
        return "murmuration " + command + ", process " + ProcessHandle.current().pid()
                + (host.isEmpty() ? "" : " on " + host);
    }

    private static String host() {
        try {
            return SavedText.read(HOST, 1_024).trim();
        } catch (IOException e) {
            String windows = System.getenv("COMPUTERNAME");
            return windows == null ? "" : windows;
        }
    }
}
