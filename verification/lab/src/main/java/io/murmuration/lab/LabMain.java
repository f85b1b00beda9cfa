package io.murmuration.lab;

import io.murmuration.agent.AgentMain;
import io.murmuration.agent.cli.Murmuration;
import io.murmuration.lab.cli.FaultsCommand;
import io.murmuration.lab.cli.SimulateCommand;
import picocli.CommandLine;

/**
 * The program {@code murmuration} of a checkout: that of {@code tooling/agent}, and the commands
 * {@code simulate} and {@code faults}.
 */
public final class LabMain {

    private static final Class<?>[] FURTHER = {SimulateCommand.class, FaultsCommand.class};

    private LabMain() {}

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] args) throws InterruptedException {
        AgentMain.run(args, FURTHER);
    }

    /** Returns the command line, ready to execute. */
    public static CommandLine commandLine() {
        return Murmuration.commandLine(FURTHER);
    }

    /** Returns the command line for these arguments, which is there sooner. */
    public static CommandLine commandLine(String[] arguments) {
        return Murmuration.commandLine(arguments, FURTHER);
    }
}
