package io.murmuration.agent.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Reads, changes and watches the replicated store. */
@Command(
        name = "kv",
        description = "Reads, changes and watches the replicated store, through a running node.",
        footer = {
            "",
            "Keys and values are UTF-8. Other bytes are shown with the prefix `base64:`, and",
            "keys can be typed in that form.",
            "",
            "Exit code 1 if a key does not exist or a condition does not hold."
        },
        mixinStandardHelpOptions = true)
@Subcommands({
    KvRead.Get.class,
    KvWrite.Put.class,
    KvWrite.Del.class,
    KvWrite.DelCounters.class,
    KvWrite.Transact.class,
    KvWatchCommand.class,
    KvRead.Below.class,
    KvWrite.Compact.class,
    KvRead.Status.class
})
final class KvCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given: `murmuration kv --help` lists them");
    }
}
