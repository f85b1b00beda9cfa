package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads of the keys of a linked site. */
@Tag("real-time")
class CopiedKeysTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    @Test
    void whatALinkHasGainedIsUnavailableUntilItIsCopied() throws IOException {
        String state = "complete=1\ncopied=sweb pold%2F\nawaited=spay pnew%2F";
        MemoryNode.get(NODE.coordination()
                .kv()
                .commitSite(Txn.of(Op.put("/_site/west", state), Op.put("/_sites/west/old/a", "1"))));

        for (String path : List.of(
                "/kv?key=/_sites/west/new/a",
                "/kv?key=/_sites/west/new/a&mode=stale",
                "/kv?key=/_sites/west/ne&prefix=true",
                "/kv?key=/_sites/west//_services/Pay/&prefix=true",
                "/kv?key=/_sites/west//&prefix=true",
                "/kv?key=/_sites/&prefix=true",
                "/kv/children?path=/_sites/west/new")) {
            assertThat(NODE.ask(503, "GET", path, "").toString()).contains("has not been copied yet");
        }
        NODE.ask(503, "POST", "/kv/txn", "{\"then\":[{\"get\":{\"key\":\"/_sites/west/new/a\"}}]}");
        for (String key : List.of("west/old/", "west//_services/web/", "west/other", "north/")) {
            NODE.ask(200, "GET", "/kv?prefix=true&key=/_sites/" + key, "");
        }
    }
}
