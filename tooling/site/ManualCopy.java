import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Copies the README, and all pages and pictures that can be reached from it, for the site and the
 * packages. These have no sources, so a link to one becomes text.
 */
public final class ManualCopy {

    /** A block of code, or else a link with its text, its file and its anchor. */
    private static final Pattern LINK =
            Pattern.compile("(?ms)^ *```.*?^ *```$|\\[([^\\[\\]]*)]\\(([^)#\\s:]+)(#[^)\\s]*)?\\)");

    private final Path from;
    private final Set<Path> seen = new HashSet<>();
    private final Deque<Path> left = new ArrayDeque<>();

    private ManualCopy(Path from) {
        this.from = from;
    }

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 2) {
            throw new IllegalArgumentException("usage: java ManualCopy.java PROJECT FOLDER");
        }
        new ManualCopy(Path.of(arguments[0]).toRealPath()).copyTo(Path.of(arguments[1]));
    }

    private void copyTo(Path to) throws IOException {
        add(from.resolve("README.md"));
        for (Path file = left.poll(); file != null; file = left.poll()) {
            Path copy = to.resolve(from.relativize(file));
            Files.createDirectories(copy.getParent());
            if (file.toString().endsWith(".md")) {
                Path page = file;
                Files.writeString(
                        copy,
                        LINK.matcher(Files.readString(page))
                                .replaceAll(link -> Matcher.quoteReplacement(follow(page, link))));
            } else {
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private void add(Path file) {
        if (seen.add(file)) {
            left.add(file);
        }
    }

    /** Returns what stands for a link in the copy. */
    private String follow(Path page, MatchResult link) {
        if (link.group(2) == null) {
            return link.group();
        }
        Path target = page.resolveSibling(link.group(2)).normalize();
        if (!Files.exists(target)) {
            throw new IllegalStateException(from.relativize(page) + " has a dead link: " + link.group(2));
        }
        target = Files.isDirectory(target) ? target.resolve("README.md") : target;
        String name = target.getFileName().toString();
        if (!Files.exists(target) || List.of(".md", ".png").stream().noneMatch(name::endsWith)) {
            return link.group(1);
        }
        add(target);
        String path = page.getParent().relativize(target).toString().replace('\\', '/');
        return "[" + link.group(1) + "](" + path + (link.group(3) == null ? "" : link.group(3)) + ")";
    }
}
