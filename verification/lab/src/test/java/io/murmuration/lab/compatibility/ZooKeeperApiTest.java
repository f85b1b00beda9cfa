package io.murmuration.lab.compatibility;

import static io.murmuration.lab.compatibility.ZooKeeperSession.AUTH;
import static io.murmuration.lab.compatibility.ZooKeeperSession.CLOSE_SESSION;
import static io.murmuration.lab.compatibility.ZooKeeperSession.CREATE;
import static io.murmuration.lab.compatibility.ZooKeeperSession.CREATE_CONTAINER;
import static io.murmuration.lab.compatibility.ZooKeeperSession.DELETE;
import static io.murmuration.lab.compatibility.ZooKeeperSession.EXISTS;
import static io.murmuration.lab.compatibility.ZooKeeperSession.GET_DATA;
import static io.murmuration.lab.compatibility.ZooKeeperSession.OPEN;
import static io.murmuration.lab.compatibility.ZooKeeperSession.SET_DATA;

import io.murmuration.consensus.Murmuration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client that uses ZooKeeper's port of an earlier release finds its requests, events and
 * four-letter words at this one. {@code ZooKeeperConformanceTest} checks what they answer.
 */
@Tag("real-time")
class ZooKeeperApiTest {

    /** A name at the start of a line that a four-letter word answers. */
    private static final Pattern NAME = Pattern.compile("(?m)^([A-Za-z][A-Za-z_./ ]*)(?:[:=\t(]|$)");

    private static final List<Object> END_OF_PARTS = List.of(-1, true, -1);

    private final Set<String> today = new TreeSet<>();
    private ZooKeeperSession session;

    @Test
    void everyRequestEventAndWordIsStillThere(@TempDir Path folder) throws Exception {
        try (Murmuration node = MilestoneData.open(folder.resolve("data"));
                ZooKeeperSession opened = ZooKeeperSession.open(node)) {
            session = opened;
            write();
            read();
            watch();
            protect();
            fail();
            for (String word : "ruok isro srvr stat mntr conf cons dump wchs envi".split(" ", -1)) {
                String answer = ZooKeeperSession.word(node, word);
                NAME.matcher(answer)
                        .results()
                        .forEach(name -> today.add(
                                "word " + word + " has " + name.group(1).strip()));
                if (answer.contains("sid=0x" + Long.toHexString(session.id))) {
                    today.add("word " + word + " has the id of a session");
                }
            }
            ask("closeSession", CLOSE_SESSION);
        }

        CompatibilityList.read("zookeeper.txt").assertKept(today, "Clients of ZooKeeper use these: keep them working.");
    }

    private void ask(String name, int type, Object... fields) throws IOException {
        ZooKeeperSession.Answer answer = session.ask(type, fields);
        today.add("request " + type + " " + name + " answers "
                + (answer.error() == 0 ? answer.body().remaining() + " bytes" : "error " + answer.error()));
        session.events.forEach(event -> today.add("event " + event));
    }

    private static List<Object> part(int type, Object... fields) {
        return List.of(type, false, -1, List.of(fields));
    }

    private void write() throws IOException {
        ask("create", CREATE, "/a", "one", OPEN, 0);
        ask("create ephemeral", CREATE, "/a/e", "", OPEN, 1);
        ask("create sequential", CREATE, "/a/s", "", OPEN, 2);
        ask("create ephemeral sequential", CREATE, "/a/t", "", OPEN, 3);
        ask("create2", 15, "/b", "", OPEN, 0);
        ask("createContainer", CREATE_CONTAINER, "/c", "", OPEN, 4);
        ask("setData", SET_DATA, "/a", "two", 0);
        ask("delete", DELETE, "/b", 0);
        List<Object> parts = List.of(
                part(13, "/a", 1),
                part(CREATE, "/m", "", OPEN, 0),
                part(SET_DATA, "/m", "x", 0),
                part(DELETE, "/m", 1));
        ask("multi with check, create, setData and delete", 14, parts, END_OF_PARTS);
        ask("sync", 9, "/a");
    }

    private void read() throws IOException {
        ask("exists", EXISTS, "/a", false);
        ask("getData", GET_DATA, "/a", false);
        ask("getChildren", 8, "/a", false);
        ask("getChildren2", 12, "/a", false);
        ask("multiRead", 22, part(GET_DATA, "/a", false), part(8, "/a", false), END_OF_PARTS);
        ask("getEphemerals", 103, "/a");
        ask("getAllChildrenNumber", 104, "/a");
        ask("ping", 11);
    }

    /** Each path names the watch that reports it. */
    private void watch() throws IOException {
        for (String path : List.of("/getData", "/getChildren")) {
            session.call(CREATE, path, "", OPEN, 0);
        }
        session.call(GET_DATA, "/getData", true);
        session.call(8, "/getChildren", true);
        ask("exists without the znode", EXISTS, "/exists", true);
        ask("addWatch persistent", 106, "/persistent", 0);
        ask("addWatch recursive", 106, "/recursive", 1);
        ask("setWatches", 101, 0L, 0, 1, "/setWatches", 0);
        ask("setWatches2", 105, 0L, 0, 0, 0, 1, "/setWatches2", 0);
        session.call(SET_DATA, "/getData", "x", -1);
        for (String path :
                "/exists /persistent /recursive /recursive/a /setWatches /setWatches2 /getChildren/a".split(" ", -1)) {
            session.call(CREATE, path, "", OPEN, 0);
        }
        session.call(DELETE, "/persistent", -1);
        ask("checkWatches", 17, "/recursive", 3);
        ask("removeWatches", 18, "/recursive", 3);
    }

    private void protect() throws IOException {
        ask("setACL digest", 7, "/c", 1, 31, "digest", "bob:hash", -1);
        ask("getData without the password", GET_DATA, "/c", false);
        ask("setACL ip", 7, "/a", 1, 31, "ip", "127.0.0.0/8", -1);
        ask("auth", AUTH, 0, "digest", "ann:secret");
        ask("setACL auth", 7, "/a", 1, 31, "auth", "", -1);
        ask("getACL", 6, "/a");
        ask("whoAmI", 107);
        ask("sasl", 102, "");
    }

    private void fail() throws IOException {
        ask("create twice", CREATE, "/a", "", OPEN, 0);
        ask("create below an ephemeral znode", CREATE, "/a/e/f", "", OPEN, 0);
        ask("create without an access list", CREATE, "/z", "", 0, 0);
        ask("setData of another version", SET_DATA, "/a", "", 9);
        ask("delete with children", DELETE, "/a", -1);
        ask("removeWatches without a watch", 18, "/a", 3);
    }
}
