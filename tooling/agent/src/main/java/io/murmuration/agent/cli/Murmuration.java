package io.murmuration.agent.cli;

import io.murmuration.chat.ChatCommand;
import io.murmuration.membership.SettingsReader;
import io.murmuration.security.text.ShownText;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The top-level command: its subcommands, and how their errors are printed. */
@Command(
        name = "murmuration",
        description = "Cluster membership, failure detection and consensus for JVMs.",
        mixinStandardHelpOptions = true,
        versionProvider = Murmuration.Version.class,
        footerHeading = "%nExit codes:%n",
        footer = {
            "  0  success",
            "  1  the command failed, or a condition that it checks does not hold",
            "  2  the command line or a setting is invalid",
            "  3  no node was found, or it cannot be reached",
            "  4  the cluster did not serve the request; the result may be unknown"
        })
public final class Murmuration implements Runnable {

    /** Commands that serve one task, under their heading in the help. */
    private record Task(String heading, List<Class<?>> commands) {

        Task(String heading, Class<?>... commands) {
            this(heading, List.of(commands));
        }
    }

    private static final List<Task> TASKS = List.of(
            new Task(
                    "Every day",
                    StatusCommand.class,
                    MembersCommand.class,
                    KvCommand.class,
                    ConfigCommand.class,
                    ServiceCommand.class,
                    NodeCommand.class),
            new Task(
                    "Run work in one place",
                    LockCommand.class,
                    ElectCommand.class,
                    SingletonCommand.class,
                    EntitiesCommand.class,
                    EntityCommand.class,
                    JobCommand.class,
                    QueueCommand.class,
                    LeaseCommand.class,
                    BarrierCommand.class,
                    LatchCommand.class),
            new Task(
                    "Share messages and numbers",
                    EventCommand.class,
                    QueryCommand.class,
                    TopicCommand.class,
                    NodeLists.Caches.class,
                    NodeLists.Shared.class,
                    NumberCommands.Counter.class,
                    NumberCommands.Value.class,
                    NumberCommands.Id.class,
                    LimitCommand.class,
                    NodeLists.Limits.class),
            new Task(
                    "Operate the cluster",
                    RaftCommand.class,
                    BackupCommand.class,
                    KeysCommand.class,
                    UserCommand.class,
                    RoleCommand.class,
                    SitesCommand.class,
                    ZooKeeperCommand.class),
            new Task("Find a cause", RttCommand.class, LogCommand.class, ReplayCommand.class),
            new Task(
                    "Try it, and get help",
                    DemoCommand.class,
                    ChatCommand.class,
                    CompletionCommand.class,
                    WarmUpCommand.class,
                    CommandLine.HelpCommand.class));

    /** An unknown command is answered with the known ones, if they are so few. */
    private static final int MOST_LISTED = 16;

    /** The commands that need all others with their options. */
    private static final Set<String> FOR_ALL = Set.of("help", "completion", "warm-up");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--debug",
            scope = CommandLine.ScopeType.INHERIT,
            description = "Print the stack trace of an error.")
    private boolean debug;

    private Murmuration() {}

    /**
     * Returns the command line, ready to execute.
     *
     * @param further commands of other modules
     */
    public static CommandLine commandLine(Class<?>... further) {
        return commandLine(name -> true, further);
    }

    /**
     * Returns the command line for these arguments. It is there sooner, because commands that they
     * do not name have a name and a description only.
     *
     * @param further commands of other modules
     */
    public static CommandLine commandLine(String[] arguments, Class<?>... further) {
        List<String> words = List.of(arguments);
        // `@FILE` stands for the arguments in a file, which may name any command.
        boolean all = words.stream().anyMatch(word -> FOR_ALL.contains(word) || word.startsWith("@"));
        return commandLine(all ? name -> true : words::contains, further);
    }

    private static CommandLine commandLine(Predicate<String> used, Class<?>... further) {
        Murmuration top = new Murmuration();
        CommandLine line = new CommandLine(top);
        List<Task> tasks = new ArrayList<>(TASKS);
        tasks.add(new Task("Test Murmuration itself", further));
        add(line, tasks.stream().flatMap(task -> task.commands().stream()), used);
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> byTask(help, tasks));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setParameterExceptionHandler(Murmuration::refuse);
        line.setExecutionExceptionHandler(top::fail);
        line.setOut(new PrintWriter(System.out, false, StandardCharsets.UTF_8));
        line.setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        return line;
    }

    private static String byTask(CommandLine.Help help, List<Task> tasks) {
        StringBuilder text = new StringBuilder();
        for (Task task : tasks) {
            Map<String, CommandLine.Help> commands = new LinkedHashMap<>();
            task.commands().stream()
                    .map(command -> command.getAnnotation(Command.class).name())
                    .filter(help.subcommands()::containsKey)
                    .forEach(name -> commands.put(name, help.subcommands().get(name)));
            if (!commands.isEmpty()) {
                text.append(help.createHeading("%n" + task.heading() + ":%n")).append(help.commandList(commands));
            }
        }
        return text.toString();
    }

    private static void add(CommandLine line, Stream<Class<?>> commands, Predicate<String> used) {
        commands.forEach(command -> {
            Command about = command.getAnnotation(Command.class);
            if (used.test(about.name())) {
                CommandLine whole = new CommandLine(command);
                line.addSubcommand(about.name(), whole);
                Subcommands below = command.getAnnotation(Subcommands.class);
                add(whole, below == null ? Stream.empty() : Arrays.stream(below.value()), used);
            } else {
                line.addSubcommand(about.name(), summary(about));
            }
        });
    }

    private static CommandSpec summary(Command about) {
        CommandSpec spec = CommandSpec.create().name(about.name());
        spec.usageMessage()
                .header(about.header())
                .description(about.description())
                .hidden(about.hidden());
        return spec;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no command given: `murmuration help` lists them");
    }

    private static int refuse(ParameterException e, String... arguments) {
        CommandLine command = e.getCommandLine();
        PrintWriter err = command.getErr();
        Optional<String> noSuchCommand = noSuchCommand(e);
        String message = noSuchCommand.orElseGet(() -> firstLine(e));
        err.println("murmuration: " + inOneLine(message));
        boolean helps = message.contains("help`")
                || (noSuchCommand.isEmpty() && CommandLine.UnmatchedArgumentException.printSuggestions(e, err));
        if (!helps) {
            err.println("murmuration: `" + command.getCommandSpec().qualifiedName() + " --help` lists the options");
        }
        err.flush();
        if (List.of(arguments).contains("--json")) {
            printJson(command, message, ExitCode.USAGE, null);
        }
        return ExitCode.USAGE;
    }

    private static Optional<String> noSuchCommand(ParameterException e) {
        CommandLine command = e.getCommandLine();
        if (!(e instanceof CommandLine.UnmatchedArgumentException unmatched)
                || command.getSubcommands().isEmpty()
                || unmatched.getUnmatched().get(0).startsWith("-")) {
            return Optional.empty();
        }
        String typed = unmatched.getUnmatched().get(0);
        List<String> known = command.getSubcommands().entrySet().stream()
                .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
                .map(Map.Entry::getKey)
                .toList();
        Optional<String> meant = command.getCommandSpec().findOption("--" + typed) == null
                ? SettingsReader.similar(typed, known)
                : Optional.of("--" + typed);
        return Optional.of("`" + command.getCommandSpec().qualifiedName() + "` has no command '" + typed + "'"
                + (known.size() > MOST_LISTED ? "" : "; it has " + String.join(", ", known))
                + meant.map(name -> ": did you mean " + name + "?").orElse(""));
    }

    private int fail(Exception e, CommandLine command, ParseResult parsed) {
        PrintWriter err = command.getErr();
        if (debug) {
            e.printStackTrace(err);
        }
        err.println("murmuration: " + inOneLine(firstLine(e)) + (e instanceof CommandFailure || debug ? "" : HINT));
        err.flush();
        int exitCode = e instanceof CommandFailure failure ? failure.exitCode() : ExitCode.FAILED;
        if (command.getParseResult().hasMatchedOption("--json")) {
            printJson(command, firstLine(e), exitCode, e);
        }
        return exitCode;
    }

    /** Prints an error to the standard output too, where programs expect the result. */
    private static void printJson(CommandLine command, String message, int exitCode, @Nullable Exception failure) {
        command.getOut().println(CommandFailure.json(message, exitCode, failure));
        command.getOut().flush();
    }

    private static final String HINT = " (--debug prints the stack trace)";

    /** Our own messages have one line, unless they repeat a name with line ends. */
    private static String firstLine(Exception e) {
        String message = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        if (e instanceof CommandFailure || e instanceof ParameterException) {
            return message.strip();
        }
        String known = e.getClass().getSimpleName() + ": " + message;
        return known.lines().findFirst().orElse(known);
    }

    private static String inOneLine(String message) {
        return ShownText.lines(message).replace("\r", "\\r").replace("\n", "\\n");
    }

    /** The version that the build wrote into the archive. */
    static final class Version implements IVersionProvider {

        @Override
        public String[] getVersion() {
            String built = Murmuration.class.getPackage().getImplementationVersion();
            return new String[] {"murmuration " + (built == null ? "(from classes)" : built)};
        }
    }
}
