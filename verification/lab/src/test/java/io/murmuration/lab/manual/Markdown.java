package io.murmuration.lab.manual;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes the generated parts of the reference, so that GitHub and MkDocs show the same. */
final class Markdown {

    private static final int COLUMNS = 100;

    /** Text in backticks, an option or a variable, or else a character that Markdown would read. */
    private static final Pattern MARKED = Pattern.compile("(`[^`]*`)"
            + "|((?<![\\w-])--(?:[a-z][a-z-]*)?(?![\\w-])|\\$[A-Z]\\w+(?:/\\w+)?|\\bMURMURATION_\\w+)"
            + "|[<*]|(?<!\\w)_");

    private final StringBuilder page = new StringBuilder();

    /** Returns plain text, in which backticks may mark code, as Markdown. */
    static String text(String plain) {
        return MARKED.matcher(plain.strip().replaceAll("\\s+", " ")).replaceAll(found -> {
            String part = found.group();
            if (found.group(1) != null) {
                return Matcher.quoteReplacement(part);
            }
            return Matcher.quoteReplacement(
                    found.group(2) != null ? code(part) : part.equals("<") ? "&lt;" : "\\" + part);
        });
    }

    static String code(String plain) {
        return plain.isEmpty() ? "" : "`" + plain + "`";
    }

    /**
     * Puts each entry into the first section whose pattern matches its name.
     *
     * @param sections a line for each: the heading, a colon and a blank, and the pattern
     * @return the entries by heading, without empty sections
     */
    static <T> Map<String, List<T>> sorted(String sections, Collection<T> entries, Function<T, String> name) {
        Map<String, List<T>> sorted = new LinkedHashMap<>();
        List<T> left = new ArrayList<>(entries);
        for (String section : sections.lines().toList()) {
            String[] parts = section.split(": ", 2);
            List<T> own = left.stream()
                    .filter(entry -> name.apply(entry).matches(parts[1]))
                    .toList();
            left.removeAll(own);
            if (!own.isEmpty()) {
                sorted.put(parts[0], own);
            }
        }
        if (!left.isEmpty()) {
            sorted.put("Others", left);
        }
        return sorted;
    }

    void heading(int level, String heading) {
        page.append("\n").append("#".repeat(level)).append(' ').append(heading).append('\n');
    }

    void paragraph(String plain) {
        if (plain.isBlank()) {
            return;
        }
        int width = COLUMNS;
        for (String word : text(plain).split(" ", -1)) {
            boolean fits = width + 1 + word.length() <= COLUMNS;
            page.append(fits ? ' ' : '\n').append(word);
            width = word.length() + (fits ? width + 1 : 0);
        }
        page.append('\n');
    }

    void block(String lines) {
        page.append("\n```\n").append(lines).append("\n```\n");
    }

    /** Adds a table whose cells are Markdown already, unless it has no rows. */
    void table(List<String> heads, List<List<String>> rows) {
        if (rows.isEmpty()) {
            return;
        }
        page.append("\n| ").append(String.join(" | ", heads)).append(" |\n");
        page.append("|---".repeat(heads.size())).append("|\n");
        for (List<String> row : rows) {
            row.forEach(
                    cell -> page.append("| ").append(cell.replace("|", "\\|")).append(cell.isEmpty() ? "" : " "));
            page.append("|\n");
        }
    }

    @Override
    public String toString() {
        return page.toString();
    }
}
