package io.murmuration.testreport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.UnaryOperator;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Holds back what the tests of a class print, and shows it when one fails. It does so only in the
 * build, which names a file for the results. With {@code murmuration.logs}, everything is shown at
 * once; with {@code murmuration.figures}, also what tests publish.
 */
public final class TestReport implements TestExecutionListener {

    /** When so much is held back, the older half is dropped. */
    private static final int MAX_BYTES = 256 << 10;

    private final UnaryOperator<String> properties;
    private final Held held = new Held();
    private final StringBuilder results = new StringBuilder();
    private PrintStream out = System.out;
    private PrintStream errors = System.err;

    /** JUnit finds it as a service. */
    public TestReport() {
        this(name -> System.getProperty(name, ""));
    }

    /** @param properties returns an empty text for one that is not set */
    public TestReport(UnaryOperator<String> properties) {
        this.properties = properties;
    }

    private static final class Held extends ByteArrayOutputStream {

        @Override
        public synchronized void write(byte[] bytes, int from, int length) {
            super.write(bytes, from, length);
            if (count > MAX_BYTES) {
                System.arraycopy(buf, count - MAX_BYTES / 2, buf, 0, MAX_BYTES / 2);
                count = MAX_BYTES / 2;
            }
        }

        synchronized String take() {
            String text = toString(StandardCharsets.UTF_8);
            reset();
            return text;
        }
    }

    private boolean isOn(String name) {
        return Boolean.parseBoolean(properties.apply("murmuration." + name));
    }

    private String file() {
        return properties.apply("murmuration.results");
    }

    @Override
    public synchronized void testPlanExecutionStarted(TestPlan plan) {
        out = System.out;
        errors = System.err;
        if (!file().isEmpty() && !isOn("logs") && !isOn("figures")) {
            PrintStream both = new PrintStream(held, false, StandardCharsets.UTF_8);
            System.setOut(both);
            System.setErr(both);
        }
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        results.append(Total.SKIPPED);
        out.println(test.getDisplayName() + " is skipped: " + reason);
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> results.append(test.isTest() ? String.valueOf(Total.PASSED) : "");
            case ABORTED ->
                executionSkipped(
                        test, result.getThrowable().map(Throwable::getMessage).orElse(""));
            case FAILED -> {
                results.append(Total.FAILED);
                String log = held.take();
                if (!log.isEmpty()) {
                    out.println("The log until " + test.getDisplayName() + " failed:\n" + log.stripTrailing());
                }
            }
        }
    }

    @Override
    public synchronized void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        if (isOn("figures")) {
            entry.getKeyValuePairs()
                    .forEach((name, value) -> out.println(test.getDisplayName() + ": " + name + ": " + value));
        }
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        System.setOut(out);
        System.setErr(errors);
        held.reset();
        if (!file().isEmpty()) {
            try {
                Files.writeString(Path.of(file()), results, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        results.setLength(0);
    }
}
