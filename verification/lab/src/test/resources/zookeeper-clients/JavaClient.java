import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** ZooKeeper's client under the commands of ZooKeeperUser. The argument is the list of servers. */
@SuppressWarnings("DefaultPackage") // It runs from its source.
public final class JavaClient {
    public static void main(String[] arguments) throws IOException, InterruptedException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        ZooKeeper client = null;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (client == null || !client.getState().isAlive()) {
                client = new ZooKeeper(arguments[0], 4_000, event -> {});
            }
            try {
                System.out.println("ok" + answer(client, line.split(" ")));
            } catch (KeeperException | ExecutionException failure) {
                System.err.println(line + ": " + failure);
                System.out.println("failed");
            }
        }
    }

    private static String answer(ZooKeeper client, String[] words)
            throws KeeperException, InterruptedException, ExecutionException, IOException {
        switch (words[0]) {
            case "create" -> client.create(words[1], bytes("0"), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            case "sync" -> {
                CompletableFuture<Integer> done = new CompletableFuture<>();
                client.sync("/", (code, path, context) -> done.complete(code), null);
                if (done.get() != Code.OK.intValue()) {
                    throw KeeperException.create(Code.get(done.get()));
                }
            }
            case "drop" -> client.getTestable().closeSocket();
            case "get" -> {
                Stat stat = new Stat();
                String data = new String(client.getData(words[1], false, stat), StandardCharsets.UTF_8);
                return " " + stat.getMzxid() + " " + stat.getVersion() + " " + data;
            }
            default -> {
                return set(client, words);
            }
        }
        return "";
    }

    private static String set(ZooKeeper client, String[] words) throws InterruptedException, ExecutionException {
        List<CompletableFuture<Long>> sent = new ArrayList<>();
        for (int at = 1; at < words.length; at += 3) {
            CompletableFuture<Long> zxid = new CompletableFuture<>();
            sent.add(zxid);
            int version = Integer.parseInt(words[at + 2]);
            client.setData(
                    words[at],
                    bytes(words[at + 1]),
                    version,
                    (code, path, context, stat) -> {
                        switch (Code.get(code)) {
                            case OK -> zxid.complete(stat.getMzxid());
                            case BADVERSION -> zxid.complete(0L);
                            default -> zxid.completeExceptionally(KeeperException.create(Code.get(code)));
                        }
                    },
                    null);
        }
        StringBuilder zxids = new StringBuilder();
        for (CompletableFuture<Long> zxid : sent) {
            zxids.append(' ').append(zxid.get());
        }
        return zxids.toString();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
