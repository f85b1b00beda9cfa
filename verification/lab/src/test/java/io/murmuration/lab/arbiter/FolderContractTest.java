package io.murmuration.lab.arbiter;

import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class FolderContractTest extends ArbiterContract {

    @TempDir
    Path top;

    private Path folder;

    @Override
    void prepare(String place) {
        folder = top.resolve(place);
    }

    @Override
    Arbiter connect() {
        return Arbiters.open(folder.toString(), system);
    }

    /** A file in its place fails each call, also for root. */
    @Override
    void goAway() throws IOException {
        Files.move(folder, top.resolve("away"));
        Files.createFile(folder);
    }

    @Override
    void comeBack() throws IOException {
        Files.delete(folder);
        Files.move(top.resolve("away"), folder);
    }

    @Override
    long unfinished() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().matches(".*(\\.tmp|@new)"))
                    .count();
        }
    }
}
