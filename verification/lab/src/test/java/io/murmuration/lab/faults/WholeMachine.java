package io.murmuration.lab.faults;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs only one test class with a cluster of processes at a time, although test classes run in
 * several JVMs. Two such clusters are too much for a small machine.
 */
public final class WholeMachine implements BeforeAllCallback, AfterAllCallback {

    private @Nullable FileChannel channel;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Path target = Files.createDirectories(Path.of("target"));
        channel = FileChannel.open(
                target.resolve("whole-machine.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        channel.lock();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        FileChannel held = channel;
        if (held != null) {
            held.close();
        }
    }
}
