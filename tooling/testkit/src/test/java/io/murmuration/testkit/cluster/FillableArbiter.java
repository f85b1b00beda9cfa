package io.murmuration.testkit.cluster;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.ArbiterProvider;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A folder that takes no more backups once it is filled. Its records still change. */
public final class FillableArbiter implements ArbiterProvider {

    static final String SCHEME = "fillable://";

    private static final Set<Path> FULL = ConcurrentHashMap.newKeySet();

    private static final Map<Path, Integer> READS = new ConcurrentHashMap<>();

    static int countBackupsRead(Path folder) {
        return READS.getOrDefault(folder, 0);
    }

    static void fill(Path folder) {
        FULL.add(folder);
    }

    static void free(Path folder) {
        FULL.remove(folder);
    }

    @Override
    public boolean accepts(String url) {
        return url.startsWith(SCHEME);
    }

    @Override
    public Arbiter open(String url, ActorSystem<?> system) {
        Path folder = Path.of(url.substring(SCHEME.length()));
        FolderArbiter real = new FolderArbiter(folder);
        return (Arbiter) Proxy.newProxyInstance(
                Arbiter.class.getClassLoader(), new Class<?>[] {Arbiter.class}, (proxy, method, arguments) -> {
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
