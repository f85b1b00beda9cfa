package io.murmuration.agent.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Kills a program and its child processes when this process dies without stopping them, as after
 * {@code kill -9} or when the system is out of memory. Without this the program would still run
 * when another process acquires the lock.
 *
 * <p>It is a shell that waits for the end of its input, which the kernel closes when this process
 * ends. It gets the id of the program, and finds its children with the {@code ps} of POSIX. A
 * mark in the environment finds those whose parent has ended, and a program whose id has not been
 * sent yet. Linux shows it in {@code /proc}, and macOS and BSD in their {@code ps}. A system
 * without a shell, such as Windows, runs {@link JavaWatchdog} instead.
 */
final class Watchdog implements AutoCloseable {

    private static final String VARIABLE = "MURMURATION_PROGRAM";

    /** A process is stopped before its children are listed, so that it starts no further one. */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            proc=$1 program= ended=
            read -r mark || exit 0
            read -r program && read -r ended
            [ "$program" = ended ] || [ "$ended" = ended ] && exit 0
            children() {
              ps -A -o pid= -o ppid= | while read -r pid parent; do
                [ "$parent" = "$1" ] && echo "$pid"
              done
            }
            end() {
              kill -s STOP "$1" || return
              for child in $(children "$1"); do end "$child"; done
              kill -s KILL "$1"
            }
            [ -n "$program" ] && end "$program"
            marked() {
              if [ -r "$proc/self/environ" ]; then
                grep -lsF "$mark" "$proc"/[0-9]*/environ | tr -cd '0-9\\n'
              else
                ps axeww -o pid= -o command= | while read -r pid rest; do
                  case $rest in *"$mark"*) echo "$pid" ;; esac
                done
              fi
            }
            quiet=0 rounds=0
            while [ "$quiet" -lt 3 ] && [ "$rounds" -lt 100 ]; do
              quiet=$((quiet + 1)) rounds=$((rounds + 1))
              for pid in $(marked); do kill -9 "$pid" && quiet=0; done
              sleep 0.1
            done
            """;

    private final String mark = UUID.randomUUID().toString();
    private final Process guard;

    private Watchdog(Process guard) {
        this.guard = guard;
    }

    static Watchdog start() throws IOException {
        return start("/bin/sh", "/proc");
    }

    /** @param proc the folder in which the system shows its processes, if it does */
    static Watchdog start(String shell, String proc) throws IOException {
        try {
            return start(new ProcessBuilder(shell, "-c", SCRIPT, "watchdog", proc));
        } catch (IOException noShell) {
            return start(JavaWatchdog.command());
        }
    }

    private static Watchdog start(ProcessBuilder guard) throws IOException {
        Watchdog watchdog = new Watchdog(guard.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start());
        watchdog.write(VARIABLE + "=" + watchdog.mark);
        return watchdog;
    }

    /** Starts the one program that it guards. */
    Process run(ProcessBuilder program) throws IOException {
        program.environment().put(VARIABLE, mark);
        Process process = program.start();
        try {
            write(Long.toString(process.pid()));
        } catch (IOException e) {
            JavaWatchdog.kill(process.toHandle());
            throw new IOException("the process that guards it has ended", e);
        }
        return process;
    }

    private void write(String line) throws IOException {
        OutputStream input = guard.getOutputStream();
        input.write(line.getBytes(StandardCharsets.UTF_8));
        input.write('\n');
        input.flush();
    }

    /** Tells the guard that the program has ended. */
    @Override
    public void close() {
        try {
            write("ended");
        } catch (IOException gone) {
            // The guard was killed. There is nothing left for it to do.
        }
    }
}
