package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.chat.ChatCommand;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.lab.LabMain;
import io.murmuration.management.internal.http.ManagementApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** A script that was written for an earlier release works with this one. */
@Tag("real-time")
@ExtendWith(LoneNode.Resolver.class)
class CommandLineTest {

    private static final Set<String> NUMBERS = Set.of("int", "long", "double", "Integer", "Long", "Double");

    @Test
    void everyCommandAndOptionIsStillThere() {
        Set<String> today = new TreeSet<>();
        add(today, "murmuration", LabMain.commandLine());
        add(today, "ChatMain", new CommandLine(new ChatCommand()));
        for (String line : LabMain.commandLine().getCommandSpec().usageMessage().footer()) {
            today.add("exit code " + line.strip().split(" ", 2)[0]);
        }

        CompatibilityList.read("command-line.txt")
                .assertKept(
                        today,
                        "Scripts use these: let the old name, value and default work beside the new ones,"
                                + " as names = {\"--new\", \"--old\"} does.");
    }

    private static void add(Set<String> entries, String path, CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        addCalls(entries, path, spec);
        for (OptionSpec option : spec.options()) {
            for (String name : option.names()) {
                values(command, option).forEach(value -> entries.add(path + " " + name + value));
                if (option.isMultiValue()) {
                    entries.add(path + " " + name + " may be repeated");
                }
                String otherwise = otherwise(option);
                if (!otherwise.isEmpty()) {
                    entries.add(path + " " + name + " is " + otherwise + " if left out");
                }
            }
        }
        command.getSubcommands().forEach((name, below) -> {
            if (!below.getCommandSpec().usageMessage().hidden()) {
                add(entries, path + " " + name, below);
            }
        });
    }

    /** Adds the shortest call of a command, with the options that it requires, and longer ones. */
    private static void addCalls(Set<String> entries, String path, CommandSpec spec) {
        StringBuilder call = new StringBuilder(path);
        spec.requiredArgs().stream()
                .filter(ArgSpec::isOption)
                .forEach(option -> call.append(' ').append(((OptionSpec) option).longestName()));
        int required = 0;
        List<String> arguments = new ArrayList<>();
        for (PositionalParamSpec argument : spec.positionalParameters()) {
            required += argument.arity().min();
            arguments.addAll(List.of(argument.paramLabel().split(" ", -1)));
            if (argument.isMultiValue()) {
                arguments.add("...");
            }
        }
        for (int i = 0; i <= arguments.size(); i++) {
            if (i >= required) {
                entries.add(call.toString());
            }
            if (i < arguments.size()) {
                call.append(' ').append(arguments.get(i));
            }
        }
    }

    private static List<String> values(CommandLine command, OptionSpec option) {
        List<String> values = new ArrayList<>();
        if (option.arity().min() == 0) {
            values.add("");
        }
        if (option.completionCandidates() != null) {
            boolean anyCase = command.isCaseInsensitiveEnumValuesAllowed();
            option.completionCandidates()
                    .forEach(value -> values.add(" " + (anyCase ? value.toLowerCase(Locale.ROOT) : value)));
        } else if (option.arity().max() > 0) {
            String type = option.typeInfo().getAuxiliaryTypeInfos().get(0).getClassSimpleName();
            values.add(NUMBERS.contains(type) ? " NUMBER" : type.equals("Duration") ? " SPAN" : " TEXT");
        }
        return values;
    }

    private static String otherwise(OptionSpec option) {
        String value = option.defaultValue() == null ? String.valueOf(option.initialValue()) : option.defaultValue();
        boolean says = !List.of("null", "false", "[]", "{}", System.getProperty("user.name", ""))
                .contains(value);
        return says ? value : "";
    }

    @Test
    @Tag("slow")
    void exitCodesMeanTheSame(LoneNode node, @TempDir Path empty) {
        SoftAssertions codes = new SoftAssertions();
        String at = "--http=" + node.http();
        expect(codes, 0, "done", "kv", "put", "greeting", "hello", at);
        expect(codes, 1, "refused", "kv", "put", "greeting", "hello", "--if-absent", at);
        expect(codes, 1, "not there", "kv", "get", "nothing", at);
        expect(codes, 2, "the command line was not understood", "kv", "get", "--no-such-option", at);
        expect(codes, 7, "the exit code of the program", "lock", "nightly", at, "--", "sh", "-c", "exit 7");
        expect(codes, 7, "the exit code of the program", "elect", "campaign", "job", at, "--", "sh", "-c", "exit 7");
        expect(codes, 0, "done", "queue", "put", "mail", "hello", at);
        expect(codes, 7, "the exit code of the program", "queue", "take", "mail", at, "--", "sh", "-c", "exit 7");
        expect(codes, 1, "not in time", "barrier", "start", "--parties", "2", "--timeout", "10ms", at);
        expect(codes, 3, "no node answers", "members", "--run-dir", empty.toString());
        codes.assertAll();
    }

    @ParameterizedTest
    @CsvSource({"NO_QUORUM, NOT_DONE", "DEADLINE, NOT_DONE", "NO_QUORUM, UNKNOWN"})
    @Tag("slow")
    void anUnknownResultHasItsOwnExitCode(Reason reason, Outcome outcome) throws IOException {
        TroubledNode node = new TroubledNode(new CoordinationException(outcome, reason, "no majority answers", 0));
        SoftAssertions codes = new SoftAssertions();
        try (ManagementApi api = HttpTest.serve(node, 1)) {
            String at = "--http=127.0.0.1:" + api.address().getPort();
            String meaning = "the result is unknown";
            expect(codes, 4, meaning, "kv", "get", "greeting", at);
            expect(codes, 4, meaning, "kv", "put", "greeting", "hello", at);
            expect(codes, 4, meaning, "lock", "nightly", at, "--", "true");
            expect(codes, 4, meaning, "queue", "put", "mail", "hello", at);
            expect(codes, 4, meaning, "queue", "take", "mail", "--wait", "0s", at, "--", "true");
            expect(codes, 4, meaning, "barrier", "start", "--parties", "2", at);
        }
        codes.assertAll();
    }

    private static void expect(SoftAssertions codes, int code, String meaning, String... arguments) {
        CommandLine command = LabMain.commandLine();
        StringWriter printed = new StringWriter();
        command.setOut(new PrintWriter(printed, true));
        command.setErr(new PrintWriter(printed, true));
        codes.assertThat(command.execute(arguments))
                .as(
                        "exit code of `murmuration %s`, which printed: %s%nTo scripts %d means \"%s\": keep it so."
                                + " If it has to change, change this test in the same commit, which says why.",
                        String.join(" ", arguments), printed, code, meaning)
                .isEqualTo(code);
    }

    @Test
    @Tag("process")
    void theLauncherEndsWith69WhereThereIsNoJava(@TempDir Path empty) throws IOException, InterruptedException {
        Path launcher = Path.of(System.getProperty("murmuration.root", "../.."), "murmuration");
        ProcessBuilder call = new ProcessBuilder(launcher.toString(), "--version").redirectErrorStream(true);
        call.environment().put("JAVA_HOME", empty.toString());
        Process process = call.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();

        assertThat(process.exitValue())
                .as("Scripts read 69 as \"it cannot start here\": keep it.")
                .isEqualTo(69);
    }
}
