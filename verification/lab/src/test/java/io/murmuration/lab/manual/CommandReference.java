package io.murmuration.lab.manual;

import io.murmuration.lab.LabMain;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Makes the description of all commands from what {@code --help} prints. */
final class CommandReference {

    private static final List<String> HEADS = List.of("argument", "meaning");

    private static final String SECTIONS = """
            Nodes and members: (status|node|members|rtt|demo|chat)
            The store: (kv|lease)( .*)?
            Locks: lock( .*)?
            Elections and workers: (elect|singleton|entities)( .*)?
            Stored entities: entity( .*)?
            Queues: queue( .*)?
            Barriers, latches and jobs: (barrier|latch|job)( .*)?
            Configuration: config(?! sync)( .*)?
            Files: config sync
            Numbers and rate limits: (counter|value|id|limits?)( .*)?
            Services: (service|sites)( .*)?
            Events and queries: event|query
            Topics, caches and shared state: (topic|caches|shared)( .*)?
            Security: (keys|user|role)( .*)?
            Replicas, backups and incidents: (raft|backup|log|replay|zookeeper)( .*)?
            Simulations and faults: (simulate|faults)( .*)?
            """;

    private final Markdown page = new Markdown();
    private final List<CommandSpec> commands = new ArrayList<>();
    private final List<List<String>> ofNodes;

    private CommandReference(CommandLine top) {
        collect(top);
        // This command has no options but those of all commands that ask a node.
        ofNodes =
                rows(Objects.requireNonNull(top.getSubcommands().get("caches")).getCommandSpec());
    }

    static String of() {
        return new CommandReference(LabMain.commandLine()).write();
    }

    private void collect(CommandLine above) {
        for (CommandLine command : above.getSubcommands().values()) {
            CommandSpec spec = command.getCommandSpec();
            if (!spec.usageMessage().hidden() && !spec.helpCommand()) {
                commands.add(spec);
                collect(command);
            }
        }
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().split(" ", 2)[1];
    }

    private String write() {
        page.heading(2, "Options for a node");
        page.paragraph("A command with `NODE-OPTIONS` in its usage asks a running node, and takes these options.");
        page.table(HEADS, ofNodes);
        Markdown.sorted(SECTIONS, commands, CommandReference::name).forEach((heading, own) -> {
            page.heading(2, heading);
            own.forEach(this::write);
        });
        return page.toString();
    }

    private void write(CommandSpec command) {
        List<List<String>> rows = new ArrayList<>(rows(command));
        boolean asksNode = command.findOption("--node") != null;
        if (asksNode) {
            rows.removeAll(ofNodes);
        }
        page.heading(3, name(command));
        page.paragraph(String.join(" ", command.usageMessage().description()));
        if (command.subcommands().isEmpty() || !rows.isEmpty()) {
            long required = command.options().stream()
                    .filter(CommandReference::isRequired)
                    .count();
            boolean hasOptions = rows.size() > command.positionalParameters().size() + required;
            page.block(usage(command, (hasOptions ? " [OPTIONS]" : "") + (asksNode ? " [NODE-OPTIONS]" : "")));
        }
        page.table(HEADS, rows);
        for (String part : String.join("\n", command.usageMessage().footer()).split("(^|\n)\n", -1)) {
            if (part.startsWith(" ")) {
                page.block(part.stripIndent());
            } else {
                page.paragraph(part);
            }
        }
    }

    private static String usage(CommandSpec command, String options) {
        String[] custom = command.usageMessage().customSynopsis();
        if (custom.length > 0) {
            return Stream.of(custom)
                    .map(line -> line.strip().replace(" [OPTIONS]", options))
                    .collect(Collectors.joining("\n"));
        }
        CommandLine.Help help =
                new CommandLine.Help(command, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        String required = command.options().stream()
                .filter(CommandReference::isRequired)
                .map(option -> " " + label(option))
                .collect(Collectors.joining());
        return help.abbreviatedSynopsis()
                .strip()
                .replace(" [OPTIONS]", required + options)
                .replaceAll("\\[(COMMAND|PROGRAM)\\.", "[-- $1.");
    }

    private static List<List<String>> rows(CommandSpec command) {
        return Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream()
                                .filter(option -> !option.usageHelp() && !option.versionHelp() && !option.inherited()))
                .filter(argument -> !argument.hidden())
                .map(CommandReference::row)
                .toList();
    }

    private static List<String> row(ArgSpec argument) {
        // MkDocs would show the backslash before a bar in code.
        return List.of(
                Markdown.code(label(argument).replaceAll(" ?\\| ?", "` or `")),
                Markdown.text(String.join(" ", argument.description())));
    }

    private static String label(ArgSpec argument) {
        String value = argument.paramLabel().replaceAll("^<.*>$", "VALUE");
        if (!(argument instanceof OptionSpec option)) {
            return value;
        }
        String names = String.join(", ", option.names());
        if (option.arity().max() == 0) {
            return names;
        }
        return names + " " + (option.arity().min() == 0 ? "[" + value + "]" : value);
    }

    private static boolean isRequired(OptionSpec option) {
        return option.required() && option.group() == null;
    }
}
