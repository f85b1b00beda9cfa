package io.murmuration.consensus;

import io.murmuration.membership.internal.variant.Variant;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads and verifies the classes of a node on a second thread, while the first one reads settings
 * and starts Akka. It runs no code of any. A class that the list lacks is loaded when it is needed.
 */
final class ClassPreloader {

    /**
     * What a start loads until its first write, in that order. A word that ends with a dot is the
     * package of the words after it, and {@code ~} that of Akka. {@code StartCostTest} writes it.
     */
    static final String LIST = "start-classes.txt";

    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private ClassPreloader() {}

    /** Begins to load, once, if there is a second processor. */
    static void start() {
        if (Runtime.getRuntime().availableProcessors() > 1 && !STARTED.getAndSet(true)) {
            Thread thread = new Thread(ClassPreloader::loadAll, "murmuration-classes");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Returns the classes of the list; none if a shaded jar has left it out. */
    static List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        try (InputStream list = ClassPreloader.class.getResourceAsStream(LIST)) {
            String text = list == null ? "" : new String(list.readAllBytes(), StandardCharsets.UTF_8);
            String prefix = "";
            for (StringTokenizer words = new StringTokenizer(text); words.hasMoreTokens(); ) {
                String word = words.nextToken();
                if (word.endsWith(".")) {
                    prefix = word.replace("~", Variant.PACKAGE);
                } else {
                    names.add(prefix + word);
                }
            }
        }
        return names;
    }

    private static void loadAll() {
        try {
            for (String name : names()) {
                load(name);
            }
        } catch (IOException | RuntimeException closed) {
            // The application has closed its class loader, so not even a logger could be loaded.
        }
    }

    private static void load(String name) {
        try {
            // To list the fields, the JVM verifies the class.
            var _ = Class.forName(name, false, ClassPreloader.class.getClassLoader())
                    .getFields();
        } catch (ClassNotFoundException | LinkageError absent) {
            // Another version of a library may lack it. The start reports a class that it needs.
        }
    }
}
