package io.murmuration.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.agent.cli.Murmuration;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ArgumentFilesTest {

    private static final CommandLine LINE = Murmuration.commandLine();

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aFileOfWindowsGivesItsArguments(String encoding, @TempDir Path folder) throws IOException {
        Path file = folder.resolve("arguments");
        Files.writeString(file, "\ufeffkv put # a comment\r\n'größe 中' @@a\r\n", Charset.forName(encoding));

        assertThat(ArgumentFiles.expand(LINE, "@" + file, "@no-such-file", "@"))
                .containsExactly("kv", "put", "größe 中", "@a", "@no-such-file", "@");
    }

    @Test
    void theArgumentsOfAProgramStayAsTheyAre(@TempDir Path folder) throws IOException {
        Path body = Files.writeString(folder.resolve("body.json"), "{ \"to\": \"ann\" }");
        String[] words = {"lock", "a", "--", "curl", "-d", "@" + body, "@@x"};

        assertThat(ArgumentFiles.expand(LINE, words)).containsExactly(words);
        assertThat(ArgumentFiles.expand(LINE, "kv", "put", "--", "key", "@@x")).endsWith("@x");
    }
}
