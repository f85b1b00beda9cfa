package io.murmuration.agent.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Kills a program and its child processes when this process cannot stop them, as after {@code kill
 * -9} or while it is paused. Without this the program would still run when another process acquires
 * the lock.
 *
 * <p>It is a shell that waits for the end of its input, which the kernel closes when this process
 * ends, or for a {@linkplain #killAfter time}. It gets the id of the program, and finds its
 * children. A mark in the environment finds those whose parent has ended, and a program whose id
 * has not been sent yet. Linux shows both in {@code /proc}, and macOS and BSD in their {@code ps}.
 * A process may lose both its parent and the mark, so the shell also gets each id that is seen.
 * A system without a shell, such as Windows, runs {@link JavaWatchdog} instead.
 */
final class Watchdog implements AutoCloseable {

    /** The last line for the guard if the program has ended, and its children must not stay. */
    static final String STOPPED = "stopped";

    /** Begins a line with the seconds after which the guard kills, unless another line comes. */
    static final String WITHIN = "within";

    private static final String VARIABLE = "MURMURATION_PROGRAM";
    private static final long LOOK_MILLIS = 20;
    private static final long FOLLOW_MILLIS = 500;

    private static final long NANOS_PER_PROCESS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A pipe keeps 512 bytes together. The line of a timer could split a longer one. */
    private static final int IDS_PER_LINE = 50;

    /** The exit code after a signal is its number above this one. */
    private static final int SIGNALS_FROM = 128;

    private static final int SIGNALS = 64;

    /** A signal for the whole job, even SIGKILL, does not reach a session of its own. */
    private static final String APART = "command -v setsid && exec setsid \"$@\"; exec \"$@\"";

    /**
     * A process is stopped before its children are listed, so that it starts no further one. A
     * whole generation is stopped at once, since each listing takes time. With -F, the grep of
     * BusyBox would read only the first variable.
     *
     * <p>An id may be reused while this process is paused, so it counts only with its start time. A
     * timer is a subshell and would miss later ids, so it passes a line to the part that kills.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            export LC_ALL=C
            proc=$1 program= line= timer=
            children() {
              if [ -r "$proc/self/status" ]; then
                parents=$(echo "$*" | tr ' ' '|')
                grep -lsE "^PPid:[[:space:]]*($parents)\\$" "$proc"/[0-9]*/status | tr -cd '0-9\\n'
              else
                ps -A -o pid= -o ppid= | while read -r pid parent; do
                  case " $* " in *" $parent "*) echo "$pid" ;; esac
                done
              fi
            }
            end() {
              all=
              while [ $# -gt 0 ]; do
                kill -s STOP "$@"
                all="$all $*"
                set -- $(children "$@")
              done
              for pid in $all; do kill -9 "$pid" && quiet=0; done
            }
            marked() {
              if [ -r "$proc/self/environ" ]; then
                grep -ls "$mark" "$proc"/[0-9]*/environ | tr -cd '0-9\\n'
                # A process whose first thread has ended looks like a zombie.
                set -- $(grep -ls '^State:.Z' "$proc"/[0-9]*/status | tr -cd '0-9\\n')
                [ $# -eq 0 ] || (cd "$proc" && grep -ls "$mark" $(printf '%s/task/*/environ ' "$@")) | cut -d / -f 1
              else
                ps axeww -o pid= -o command= | while read -r pid rest; do
                  case $rest in *"$mark"*) echo "$pid" ;; esac
                done
              fi
            }
            starts() {
              if [ -r "$proc/self/stat" ]; then
                (cd "$proc" && cat $(printf '%s/stat ' "$@")) | sed 's/ (.*)//' | cut -d ' ' -f 1,21
              else
                ps -o pid= -o lstart= -p "$(echo "$*" | tr ' ' ,)" | sed 's/^ *//'
              fi | tr -cs '0-9A-Za-z\\n' _ | grep '^[0-9][0-9]*_'
            }
            seen() {
              for each in $(starts $(set | sed -n 's/^seen_\\([0-9]*\\)=.*/\\1/p')); do
                eval "at=\\$seen_${each%%_*}"
                [ "$at" = "$each" ] && echo "${each%%_*}"
              done
            }
            sweep() {
              kill -s STOP $program $(marked)
              known="$program $(seen)"
              kill -s STOP $known
              end $known $(marked)
              quiet=0 rounds=0
              while [ "$quiet" -lt 3 ] && [ "$rounds" -lt 100 ]; do
                quiet=$((quiet + 1)) rounds=$((rounds + 1))
                end $(marked)
                sleep 0.1
              done
            }
            sweep_after() {
              sleep "$1" >/dev/null &
              trap 'kill -9 "$!"; wait; exit' USR1
              wait "$!" && echo sweep
            }
            call_off() {
              [ -n "$timer" ] && kill -s USR1 "$timer" && wait "$timer"
            }
            keep_time() {
              while read -r line value; do
                case $line in
                  within) call_off; sweep_after "$value" & timer=$! ;;
                  ended | stopped) echo "$line"; break ;;
                  *) echo "$line $value" ;;
                esac
              done
              call_off
            }
            guard() {
              while read -r line id; do
                case $line in
                  seen) for each in $(starts $id); do eval "seen_${each%%_*}=$each"; done ;;
                  gone) unset "seen_$id" ;;
                  sweep) sweep ;;
                  ended) return ;;
                  stopped) program=; break ;;
                  *) program=$line ;;
                esac
              done
              sweep
            }
            read -r mark && keep_time | guard
            """;

    private final String mark = UUID.randomUUID().toString();
    private final Process guard;

    /**
     * Dies of a signal for the whole job, such as Ctrl-C. A script may catch that, and end before
     * this process has noticed it. Null without a shell.
     */
    private final @Nullable Process witness;

    /** The program, and its children as last seen. Nothing else links those of other users. */
    private final Set<ProcessHandle> family = ConcurrentHashMap.newKeySet();

    /** The family as the shell knows it. */
    private Set<ProcessHandle> sent = Set.of();

    /** Those of the family that this user may not kill, as under sudo. */
    private final Set<ProcessHandle> foreign = ConcurrentHashMap.newKeySet();

    private volatile boolean isStopping;
    private final CountDownLatch swept = new CountDownLatch(1);

    private Watchdog(Process guard, @Nullable Process witness) {
        this.guard = guard;
        this.witness = witness;
    }

    static Watchdog start() throws IOException {
        return start("/bin/sh", "/proc");
    }

    /** @param proc the folder in which the system shows its processes, if it does */
    static Watchdog start(String shell, String proc) throws IOException {
        Watchdog watchdog;
        try {
            watchdog = new Watchdog(
                    quietly(new ProcessBuilder(shell, "-c", APART, "apart", shell, "-c", SCRIPT, "watchdog", proc)),
                    quietly(new ProcessBuilder(shell, "-c", "read -r line", "witness")));
        } catch (IOException noShell) {
            watchdog = new Watchdog(quietly(JavaWatchdog.command()), null);
        }
        watchdog.write(watchdog.mark);
        return watchdog;
    }

    private static Process quietly(ProcessBuilder helper) throws IOException {
        // With these, bash would give up reading, or end at the first command that fails.
        List.of("TMOUT", "SHELLOPTS").forEach(helper.environment()::remove);
        return helper.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /**
     * Returns how long before the end of this time the program must be killed. That is a tenth of
     * it, or up to three tenths for so many processes that a tenth would not do to find them all.
     */
    long marginNanos(long nanos) {
        return Math.max(nanos / 10, Math.min(nanos / 10 * 3, family.size() * NANOS_PER_PROCESS));
    }

    /** Has the guard kill all after this time, unless this is called again before. */
    void killAfter(Duration time) {
        tell(WITHIN + " " + BigDecimal.valueOf(Math.max(0, time.toMillis()), 3));
    }

    /** Starts the one program that it guards. */
    Process run(ProcessBuilder program) throws IOException {
        // A program under several commands has the marks of all.
        program.environment().merge(VARIABLE, mark, (outer, own) -> outer + "," + own);
        Process process = program.start();
        family.add(process.toHandle());
        try {
            write(Long.toString(process.pid()));
        } catch (IOException e) {
            JavaWatchdog.kill(process.toHandle());
            throw new IOException("the process that guards it has ended", e);
        }
        return process;
    }

    /** Sends a SIGTERM or a SIGKILL to the program and its child processes. */
    void stop(boolean kill) {
        isStopping = true;
        follow();
        family.forEach(kill ? this::kill : ProcessHandle::destroy);
        if (kill) {
            killRest();
        }
    }

    private synchronized void follow() {
        JavaWatchdog.follow(family);
        // A guard without a shell looks for itself.
        if (witness != null) {
            Set<ProcessHandle> now = Set.copyOf(family);
            sent.stream().filter(each -> !now.contains(each)).forEach(each -> tell("gone " + each.pid()));
            List<String> added = now.stream()
                    .filter(each -> !sent.contains(each))
                    .map(each -> Long.toString(each.pid()))
                    .toList();
            for (int from = 0; from < added.size(); from += IDS_PER_LINE) {
                tell("seen " + String.join(" ", added.subList(from, Math.min(added.size(), from + IDS_PER_LINE))));
            }
            sent = now;
        }
    }

    private void kill(ProcessHandle process) {
        if (!process.destroyForcibly() && runs(process) && foreign.add(process)) {
            System.err.println("murmuration: this user may not kill process " + process.pid()
                    + " of the program, so this command waits until it has ended");
        }
    }

    private void awaitForeign() {
        while (foreign.stream().anyMatch(Watchdog::runs)) {
            new CompletableFuture<>()
                    .completeOnTimeout(true, LOOK_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** A process counts as alive until it is reaped, and some containers never reap. */
    private static boolean runs(ProcessHandle process) {
        try {
            String status =
                    Files.readString(Path.of("/proc/" + process.pid() + "/status"), StandardCharsets.ISO_8859_1);
            return process.isAlive() && !(status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n"));
        } catch (IOException noProc) {
            return process.isAlive();
        }
    }

    /**
     * Waits for the program, and returns its exit code. If it was stopped, this also waits for its
     * children, and kills all else that it has started. A script ends at a signal before they do.
     */
    int waitFor(Process program) throws InterruptedException {
        while (!program.waitFor(FOLLOW_MILLIS, TimeUnit.MILLISECONDS)) {
            follow();
        }
        int exitCode = program.exitValue();
        if (isStopping || isOfSignal(exitCode) || isOfSignal(endWitness())) {
            awaitFamily(isStopping ? Long.MAX_VALUE : 0);
            killRest();
            family.forEach(this::kill);
            awaitForeign();
        }
        return exitCode;
    }

    private static boolean isOfSignal(int exitCode) {
        return exitCode > SIGNALS_FROM && exitCode <= SIGNALS_FROM + SIGNALS;
    }

    /** Returns its exit code. */
    private int endWitness() {
        if (witness == null) {
            return 0;
        }
        try {
            witness.getOutputStream().close();
        } catch (IOException gone) {
            // It has ended.
        }
        return witness.onExit().join().exitValue();
    }

    /**
     * Stops the program with all that it has started, and kills what takes longer than this. It
     * waits for what it may not kill.
     */
    void end(Duration patience) {
        stop(false);
        try {
            awaitFamily(patience.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        stop(true);
        awaitForeign();
    }

    private void awaitFamily(long nanos) throws InterruptedException {
        long began = System.nanoTime();
        while (family.stream().anyMatch(Watchdog::runs) && System.nanoTime() - began < nanos) {
            if (swept.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
            follow();
        }
    }

    /** Lets the guard kill each process with the mark, and waits for that. */
    private void killRest() {
        try (OutputStream input = guard.getOutputStream()) {
            input.write((STOPPED + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException gone) {
            // It has been told already, or was killed.
        }
        guard.onExit().join();
        swept.countDown();
    }

    private void tell(String line) {
        try {
            write(line);
        } catch (IOException gone) {
            // The guard has killed all, or was killed.
        }
    }

    private void write(String line) throws IOException {
        OutputStream input = guard.getOutputStream();
        input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        input.flush();
    }

    /** Tells the guard that the program has ended. */
    @Override
    public void close() {
        endWitness();
        tell("ended");
    }
}
