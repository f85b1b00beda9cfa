package io.murmuration.agent.cli;

import io.murmuration.consensus.log.FileErrors;
import io.murmuration.security.text.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a file or the standard input up to a limit, as either may be endless. */
final class GivenInput {

    private GivenInput() {}

    /**
     * Returns all bytes.
     *
     * @param file null = the standard input
     * @param most how many bytes the request may have
     */
    static byte[] read(@Nullable Path file, int most) {
        byte[] bytes;
        try {
            bytes = file == null ? SavedText.input(most + 1) : SavedText.firstBytes(file, most + 1);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + source(file) + ": " + FileErrors.text(e), e);
        }
        if (bytes.length > most) {
            throw new CommandFailure(ExitCode.FAILED, source(file) + " has more than " + most + " bytes, the limit");
        }
        return bytes;
    }

    static String source(@Nullable Path file) {
        return file == null ? "the standard input" : file.toString();
    }
}
