import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** jetcd under the commands of EtcdClient. The arguments are endpoints, which it uses in turn. */
public final class JetcdClient {

    private static final long SECONDS = 2;

    public static void main(String[] endpoints) throws IOException {
        Client client = Client.builder()
                .endpoints(Stream.of(endpoints).map(at -> "http://" + at).toArray(String[]::new))
                .build();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        Watch.Watcher watcher = null;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("watch")) {
                if (watcher != null) {
                    watcher.close();
                }
                watcher = watch(client, words[1], words[2], Long.parseLong(words[3]));
                continue;
            }
            try {
                CompletableFuture<String> answer = answer(client.getKVClient(), words);
                System.out.println("ok " + answer.orTimeout(SECONDS, TimeUnit.SECONDS).join());
            } catch (CompletionException e) {
                System.out.println("failed " + e.getCause().toString().replace('\n', ' '));
            }
        }
        System.exit(0);
    }

    private static CompletableFuture<String> answer(KV kv, String[] words) {
        ByteSequence key = bytes(words[1]);
        return switch (words[0]) {
            case "put" -> kv.put(key, bytes(words[2])).thenApply(done -> "" + done.getHeader().getRevision());
            case "get" -> kv.get(key)
                    .thenApply(found -> found.getHeader().getRevision() + entries(found.getKvs().stream()));
            case "cas" -> kv.txn()
                    .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(Long.parseLong(words[2]))))
                    .Then(Op.put(key, bytes(words[3]), PutOption.DEFAULT))
                    .commit()
                    .thenApply(done -> done.getHeader().getRevision() + " " + done.isSucceeded());
            default -> kv.txn()
                    .Then(
                            Op.delete(key, DeleteOption.DEFAULT),
                            Op.put(bytes(words[2]), bytes(words[3]), PutOption.DEFAULT))
                    .commit()
                    .thenApply(done ->
                            done.getHeader().getRevision() + " " + done.getDeleteResponses().get(0).getDeleted());
        };
    }

    private static Watch.Watcher watch(Client client, String number, String prefix, long from) {
        Watch.Listener listener = Watch.listener(
                response -> System.out.println(
                        "events " + number + entries(response.getEvents().stream().map(event -> event.getKeyValue()))),
                failure -> System.out.println("unwatched " + number));
        WatchOption option = WatchOption.builder().isPrefix(true).withRevision(from).build();
        return client.getWatchClient().watch(bytes(prefix), option, listener);
    }

    private static String entries(Stream<KeyValue> entries) {
        return entries.map(kv -> " " + kv.getKey().toString(UTF_8) + " "
                        + (kv.getValue().isEmpty() ? "-" : kv.getValue().toString(UTF_8)) + " "
                        + kv.getCreateRevision() + " " + kv.getModRevision() + " " + kv.getVersion())
                .collect(Collectors.joining());
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
