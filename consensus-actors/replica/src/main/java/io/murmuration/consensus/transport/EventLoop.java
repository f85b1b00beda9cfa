package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that runs tasks and serves sockets: data from a socket reaches an actor, and the actor's
 * messages reach a socket, without waking another thread. As the executor of an Akka dispatcher
 * (see {@link EventLoopConfigurator}) it runs actors.
 *
 * <p>Each turn serves the sockets that are ready, runs the timers that are due, then up to {@value
 * #TASKS_PER_TURN} tasks, fewer if they take long, and at last the end-of-turn tasks, such as
 * writing to the sockets.
 *
 * <p>The sockets of clients take turns, and few are served while tasks wait. The backlog of a crowd
 * so stays in its sockets, and the heartbeats of replicas never queue behind it.
 *
 * <p>{@link #execute} and the other methods of an executor are thread-safe. Those for timers, turns
 * and sockets are for the loop's own thread.
 */
public final class EventLoop extends AbstractExecutorService {

    /** Handles a channel that is ready. */
    @InternalApi
    public interface Handler {

        /** The channel of {@code key} is ready for the operations in its ready set. */
        void ready(SelectionKey key);

        /** Returns whether the channel is that of a client, and so may wait for a later turn. */
        default boolean mayWait() {
            return false;
        }
    }

    private record Timer(long dueNanos, long order, Runnable task) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            long difference = dueNanos - other.dueNanos;
            return difference != 0 ? Long.signum(difference) : Long.signum(order - other.order);
        }
    }

    static final int TASKS_PER_TURN = 256;
    static final int CLIENTS_PER_TURN = 128;

    /** The same if the last turn has left tasks undone. */
    static final int CLIENTS_BESIDE_TASKS = 32;

    private static final Logger LOG = LoggerFactory.getLogger(EventLoop.class);
    private static final ThreadLocal<@Nullable EventLoop> CURRENT = new ThreadLocal<>();
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long TASKS_NANOS = 5 * NANOS_PER_MILLI;

    private final Queue<Runnable> fromOthers = new ConcurrentLinkedQueue<>();
    private final ArrayDeque<Runnable> own = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final Set<SelectionKey> waitingClients = new LinkedHashSet<>();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Selector selector;
    private final Thread thread;
    private final long spinNanos;
    private ArrayList<Runnable> atEnd = new ArrayList<>();
    private ArrayList<Runnable> atNextEnd = new ArrayList<>();
    private final ArrayDeque<Runnable> afterEnd = new ArrayDeque<>();
    private final AtomicLong turns = new AtomicLong(1);
    private long timerOrder;
    private int clientsLeft = CLIENTS_PER_TURN;
    private @Nullable BufferPool buffers;
    private @Nullable TlsBuffers tls;
    private volatile boolean stopping;

    private EventLoop(ThreadFactory threads, long spinNanos) {
        try {
            this.selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a selector: are too many files open?", e);
        }
        this.spinNanos = spinNanos;
        this.thread = threads.newThread(this::run);
    }

    /**
     * Starts a loop on a thread of {@code threads}.
     *
     * @param spinNanos how long it polls for work before it sleeps; 0 = not at all. More: lower
     *     latency where a core is idle
     */
    public static EventLoop start(ThreadFactory threads, long spinNanos) {
        EventLoop loop = new EventLoop(threads, spinNanos);
        loop.thread.start();
        return loop;
    }

    /** Returns whether the current thread is that of an event loop. */
    public static boolean runsThisThread() {
        return CURRENT.get() != null;
    }

    /**
     * Returns the loop that the caller runs on.
     *
     * @throws IllegalStateException if the caller runs on none
     */
    public static EventLoop current() {
        EventLoop loop = CURRENT.get();
        if (loop == null) {
            throw new IllegalStateException("thread " + Thread.currentThread().getName()
                    + " is not an event loop: give the actor a dispatcher with" + " executor = \""
                    + EventLoopConfigurator.class.getName() + "\"");
        }
        return loop;
    }

    /**
     * Returns a number that stays the same while one turn lasts; 0 while the loop has nothing to
     * do.
     */
    public long busyTurn() {
        return asleep.get() || isTerminated() ? 0 : turns.getOpaque();
    }

    /** Says whether the caller runs on this loop. */
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    @Override
    public void execute(Runnable task) {
        if (isCurrent()) {
            own.add(task);
            return;
        }
        if (stopping) {
            throw new RejectedExecutionException("the event loop has been shut down");
        }
        fromOthers.add(task);
        wakeUp();
        if (ended.getCount() == 0 && fromOthers.remove(task)) {
            throw new RejectedExecutionException("the event loop has stopped");
        }
    }

    /** Runs {@code task} after a delay, unless the loop stops before. */
    @InternalApi
    public void schedule(long delayNanos, Runnable task) {
        timers.add(new Timer(System.nanoTime() + delayNanos, timerOrder++, task));
    }

    /** Runs {@code task} at the end of this turn, once for each call. */
    @InternalApi
    public void atEndOfTurn(Runnable task) {
        atEnd.add(task);
    }

    /** Runs {@code task} after all tasks for the end of this turn. */
    void afterEndOfTurn(Runnable task) {
        afterEnd.add(task);
    }

    /** Returns the buffers that the connections of this loop share. */
    BufferPool buffers() {
        if (buffers == null) {
            buffers = new BufferPool();
        }
        return buffers;
    }

    /** Returns what the TLS streams of this loop's transports share. */
    TlsBuffers tls() {
        if (tls == null) {
            tls = new TlsBuffers();
        }
        return tls;
    }

    /** Calls {@code handler} whenever the channel is ready for one of these operations. */
    @InternalApi
    public SelectionKey register(SelectableChannel channel, int operations, Handler handler) throws IOException {
        channel.configureBlocking(false);
        return channel.register(selector, operations, handler);
    }

    /**
     * Rejects new tasks of other threads, runs those that were accepted, closes all registered
     * sockets, and stops.
     */
    @Override
    public void shutdown() {
        stopping = true;
        selector.wakeup();
    }

    /**
     * Shuts down like {@link #shutdown}. No task is interrupted, since that would close its sockets
     * and files.
     */
    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return stopping;
    }

    @Override
    public boolean isTerminated() {
        return ended.getCount() == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return ended.await(timeout, unit);
    }

    private void run() {
        CURRENT.set(this);
        try {
            while (!stopping) {
                turn();
            }
            finish();
        } finally {
            ended.countDown();
            CURRENT.remove();
        }
    }

    private void turn() {
        try {
            if (hasTasks() || !atEnd.isEmpty() || !waitingClients.isEmpty()) {
                selector.selectNow(this::dispatch);
            } else if (spinNanos == 0 || !spin()) {
                sleep();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the event loop failed to select ready sockets", e);
        }
        serveWaitingClients();
        runTimers();
        runTasks();
        clientsLeft = own.isEmpty() ? CLIENTS_PER_TURN : CLIENTS_BESIDE_TASKS;
        runEnds();
        turns.setOpaque(turns.getPlain() + 1);
    }

    private boolean spin() throws IOException {
        long begin = System.nanoTime();
        do {
            if (selector.selectNow(this::dispatch) > 0 || hasTasks() || stopping) {
                return true;
            }
            Thread.onSpinWait();
        } while (System.nanoTime() - begin < spinNanos);
        return false;
    }

    private void sleep() throws IOException {
        Thread.interrupted(); // a task may have left the flag set: the selector would not wait
        long millis = millisToTimer();
        asleep.set(true);
        // A thread that adds a task from now on sees that the loop sleeps. Tasks that were added
        // before are seen here.
        if (millis == 0 || !fromOthers.isEmpty() || stopping) {
            selector.selectNow(this::dispatch);
        } else {
            selector.select(this::dispatch, millis < 0 ? 0 : millis);
        }
        asleep.set(false);
    }

    /** Returns how long until the next timer is due, rounded up; -1 if there is none. */
    private long millisToTimer() {
        Timer next = timers.peek();
        if (next == null) {
            return -1;
        }
        long nanos = next.dueNanos - System.nanoTime();
        return nanos <= 0 ? 0 : (nanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    }

    private boolean hasTasks() {
        return !own.isEmpty() || !fromOthers.isEmpty();
    }

    private void wakeUp() {
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            selector.wakeup();
        }
    }

    private void dispatch(SelectionKey key) {
        if (!((Handler) key.attachment()).mayWait()) {
            serve(key);
        } else if (clientsLeft > 0 && waitingClients.isEmpty()) {
            clientsLeft--;
            serve(key);
        } else {
            waitingClients.add(key);
        }
    }

    private void serveWaitingClients() {
        for (; clientsLeft > 0 && !waitingClients.isEmpty(); clientsLeft--) {
            SelectionKey oldest = waitingClients.iterator().next();
            waitingClients.remove(oldest);
            // Its handler may have closed it meanwhile, or stopped reading.
            if (oldest.isValid() && (oldest.readyOps() & ~oldest.interestOps()) == 0) {
                serve(oldest);
            }
        }
    }

    private void serve(SelectionKey key) {
        Handler handler = (Handler) key.attachment();
        try {
            handler.ready(key);
        } catch (RuntimeException e) {
            LOG.error("socket handler failed, connection closed: channel={}", key.channel(), e);
            close(key);
        } catch (Error e) {
            report(e);
        }
    }

    private void runTimers() {
        if (timers.isEmpty()) {
            return;
        }
        long nowNanos = System.nanoTime();
        Timer next = timers.peek();
        while (next != null && next.dueNanos - nowNanos <= 0) {
            timers.remove();
            run(next.task);
            next = timers.peek();
        }
    }

    private void runTasks() {
        long begunNanos = System.nanoTime();
        for (int done = 0; done < TASKS_PER_TURN && System.nanoTime() - begunNanos < TASKS_NANOS; ) {
            Runnable mine = own.poll();
            if (mine != null) {
                run(mine);
                done++;
            }
            Runnable theirs = fromOthers.poll();
            if (theirs != null) {
                run(theirs);
                done++;
            }
            if (mine == null && theirs == null) {
                return;
            }
        }
    }

    private void runEnds() {
        ArrayList<Runnable> now = atEnd;
        atEnd = atNextEnd;
        for (int i = 0; i < now.size(); i++) {
            run(now.get(i));
        }
        now.clear();
        atNextEnd = now;
        for (Runnable last = afterEnd.poll(); last != null; last = afterEnd.poll()) {
            run(last);
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Error e) {
            report(e);
        } catch (Throwable e) {
            // Checked exceptions too: Akka throws one after a message if application code has set
            // the interrupt flag, and runs the actor again.
            LOG.error("event loop task failed: task={}", task, e);
        }
    }

    /**
     * Passes an error to the thread's handler: Akka logs it or ends the process, depending on its
     * settings.
     */
    private void report(Error error) {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }

    private void finish() {
        while (hasTasks()) {
            runTasks();
        }
        runEnds();
        for (SelectionKey key : selector.keys()) {
            close(key);
        }
        try {
            selector.close();
        } catch (IOException e) {
            LOG.warn("cannot close the event loop's selector", e);
        }
    }

    private static void close(SelectionKey key) {
        try {
            key.channel().close();
        } catch (IOException e) {
            LOG.debug("cannot close a socket: channel={}", key.channel(), e);
        }
    }
}
