import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

/**
 * Three clients of Curator take turns with a lock, and print from when to when each relied on it.
 */
public final class CuratorHolders {

    /** The argument is the addresses of the servers. */
    public static void main(String[] arguments) {
        for (int each = 0; each < 3; each++) {
            new Thread(() -> takeTurns(arguments[0])).start();
        }
    }

    private static void takeTurns(String servers) {
        while (true) {
            // Curator's advice is to stop relying on a lock when the connection is suspended.
            AtomicLong suspended = new AtomicLong(Long.MAX_VALUE);
            try (CuratorFramework client = CuratorFrameworkFactory.builder()
                    .connectString(servers)
                    .sessionTimeoutMs(15_000)
                    .ensembleTracker(false)
                    .retryPolicy(new RetryForever(500))
                    .build()) {
                client.getConnectionStateListenable().addListener((same, state) -> {
                    if (!state.isConnected()) {
                        suspended.accumulateAndGet(System.currentTimeMillis(), Math::min);
                    }
                });
                client.start();
                InterProcessMutex mutex = new InterProcessMutex(client, "/soak/lock");
                while (suspended.get() == Long.MAX_VALUE) {
                    if (mutex.acquire(10, TimeUnit.SECONDS)) {
                        long from = System.currentTimeMillis();
                        Thread.sleep(1_000);
                        long until = Math.min(System.currentTimeMillis(), suspended.get());
                        if (from < until) {
                            System.out.println("SOAK " + from + " held " + until);
                        }
                        mutex.release();
                    }
                }
            } catch (Exception e) {
                System.out.println("the client begins anew: " + e);
            }
        }
    }
}
