package io.murmuration.security.internal;

import java.util.concurrent.ThreadFactory;

/** Makes threads that do not keep the process alive. */
public final class Daemons {

    private Daemons() {}

    /** Returns a thread that has not started. */
    public static Thread create(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    public static void start(String name, Runnable work) {
        create(name, work).start();
    }

    /** Returns a factory whose threads all have this name. */
    public static ThreadFactory named(String name) {
        return work -> create(name, work);
    }
}
