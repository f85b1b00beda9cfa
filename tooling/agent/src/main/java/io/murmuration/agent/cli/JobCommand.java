package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and resets scheduled jobs. */
@Command(
        name = "job",
        description = "Shows and resets the scheduled jobs of the cluster.",
        mixinStandardHelpOptions = true)
@Subcommands({JobCommand.Show.class, JobCommand.Reset.class})
final class JobCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given: `murmuration job --help` lists them");
    }

    /** Resets a job. */
    @Command(
            name = "reset",
            description = "Forgets which ticks of a job have run: for a job that waits because a clock was ahead.")
    static final class Reset extends NodeCommandOptions {

        @Parameters(paramLabel = "NAME", description = "The job.")
        private String name = "";

        @Override
        int ask(NodeClient client) {
            JsonNode answer = client.ask(
                    "DELETE", new RequestPath("/jobs").with("name", name).toString());
            boolean reset = answer.path("reset").asBoolean();
            print(
                    answer,
                    done -> List.of(
                            reset
                                    ? "job '" + name + "' is reset"
                                    : "job '" + name + "' has never run: nothing to reset"));
            return reset ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** Lists jobs. */
    @Command(
            name = "list",
            description = "Lists scheduled jobs: their last and next ticks, and their nodes.",
            footer = {
                "",
                "A tick is a time at which a job is due. NEXT is empty if no node schedules the",
                "job. A tick is cut off if its code has thrown, or its node has lost the job; it",
                "runs again unless the job forbids that. FAILURES counts since the last success."
            })
    static final class Show extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(client.ask("GET", "/jobs"), Show::table);
            return ExitCode.OK;
        }

        private static List<String> table(JsonNode answer) {
            TextTable table = new TextTable("JOB", "FINISHED", "RUNNING", "NEXT", "NODE", "FAILURES");
            for (JsonNode job : answer.path("jobs")) {
                table.add(
                        job.path("name").asText(),
                        job.path("finished").asText(),
                        job.path("running").asText() + (job.path("cut_off").asBoolean() ? " (cut off)" : ""),
                        job.path("next").asText(),
                        job.path("node").asText(),
                        problem(job));
            }
            return new ArrayList<>(table.lines());
        }

        private static String problem(JsonNode job) {
            int failures = job.path("failures").asInt();
            String times = failures == 1 ? " time, last: " : " times, last: ";
            return failures == 0
                    ? ""
                    : "failed " + failures + times + job.path("error").asText();
        }
    }
}
