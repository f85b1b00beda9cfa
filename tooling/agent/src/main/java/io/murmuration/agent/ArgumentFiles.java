package io.murmuration.agent;

import io.murmuration.security.text.SavedText;
import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/**
 * Replaces {@code @FILE} by the arguments in that file. Picocli can do that too, but knows no
 * byte-order mark, and takes the encoding from the locale.
 */
final class ArgumentFiles {

    private static final int MAX_BYTES = 16 << 20;

    private ArgumentFiles() {}

    /**
     * A word stays if it names no file, or belongs to a program that the command runs. {@code @@}
     * at its start stands for one {@code @}.
     */
    static String[] expand(CommandLine line, String... words) throws IOException {
        List<String> all = new ArrayList<>();
        int next = 0;
        while (next < words.length && !beginsProgram(line, all)) {
            add(words[next++], all, new HashSet<>());
        }
        all.addAll(List.of(words).subList(next, words.length));
        return all.toArray(String[]::new);
    }

    private static boolean beginsProgram(CommandLine top, List<String> before) {
        if (before.isEmpty() || !before.get(before.size() - 1).equals("--")) {
            return false;
        }
        CommandLine command = top;
        for (String word : before) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        return command.getCommandSpec().positionalParameters().stream()
                .anyMatch(each -> each.paramLabel().endsWith("COMMAND")
                        || each.paramLabel().endsWith("PROGRAM"));
    }

    private static void add(String word, List<String> all, Set<String> visited) throws IOException {
        File file = new File(word.startsWith("@") ? word.substring(1) : "");
        if (word.startsWith("@@")) {
            all.add(word.substring(1));
        } else if (file.getPath().isEmpty() || !file.canRead()) {
            all.add(word);
        } else if (visited.add(file.getAbsolutePath())) {
            StreamTokenizer words = new StreamTokenizer(new StringReader(text(file)));
            words.resetSyntax();
            words.wordChars(' ' + 1, 255);
            words.whitespaceChars(0, ' ');
            words.quoteChar('"');
            words.quoteChar('\'');
            words.commentChar('#');
            while (words.nextToken() != StreamTokenizer.TT_EOF) {
                add(words.sval, all, visited);
            }
        }
    }

    private static String text(File file) throws IOException {
        try {
            return SavedText.read(file.toPath(), MAX_BYTES);
        } catch (IOException e) {
            throw new IOException("cannot read the arguments in " + file + ": " + e.getMessage(), e);
        }
    }
}
