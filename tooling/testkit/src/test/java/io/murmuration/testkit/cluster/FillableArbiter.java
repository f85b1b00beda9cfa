package io.murmuration.testkit.cluster;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.ArbiterProvider;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A folder that can be away, or filled. It then takes no more backups, but its records change. */
public final class FillableArbiter implements ArbiterProvider {

    static final String SCHEME = "fillable://";

    private static final Set<Path> FULL = ConcurrentHashMap.newKeySet();

    private static final Set<Path> AWAY = ConcurrentHashMap.newKeySet();
    private static final Set<Path> BREAKING = ConcurrentHashMap.newKeySet();

    private static final Map<Path, Integer> READS = new ConcurrentHashMap<>();

    static int countBackupsRead(Path folder) {
        return READS.getOrDefault(folder, 0);
    }

    static void fill(Path folder) {
        FULL.add(folder);
    }

    /** @param inWrite whether it goes only when it has read the next file */
    static void takeAway(Path folder, boolean inWrite) {
        (inWrite ? BREAKING : AWAY).add(folder);
    }

    static void free(Path folder) {
        FULL.remove(folder);
        BREAKING.remove(folder);
        AWAY.remove(folder);
    }

    @Override
    public boolean accepts(String url) {
        return url.startsWith(SCHEME);
    }

    @Override
    public Arbiter open(String url, String schema, ActorSystem<?> system) {
        Path folder = Path.of(url.substring(SCHEME.length()));
        FolderArbiter real = new FolderArbiter(folder);
        return (Arbiter) Proxy.newProxyInstance(
                Arbiter.class.getClassLoader(), new Class<?>[] {Arbiter.class}, (proxy, method, arguments) -> {
                    if (AWAY.contains(folder)
                            && List.of(method.getExceptionTypes()).contains(IOException.class)) {
                        throw new IOException("Connection refused");
                    }
                    if (method.getName().equals("put") && BREAKING.remove(folder)) {
                        ((Arbiter.Content) arguments[1]).writeTo(OutputStream.nullOutputStream());
                        AWAY.add(folder);
                        throw new IOException("Connection reset");
                    }
                    if (method.getName().equals("put") && FULL.contains(folder)) {
                        throw new IOException("No space left on device");
                    }
                    if (method.getName().equals("get")
                            && String.valueOf(arguments[0]).endsWith(".backup")) {
                        READS.merge(folder, 1, Integer::sum);
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
