package io.murmuration.zookeeper.internal.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.ImportStep;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.zookeeper.internal.source.Obstacles.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a real ZooKeeper can have, and our own tree cannot. */
class ObstaclesTest {

    private static Kind of(String scheme, String id, int length) {
        AccessList acl = new AccessList(List.of(new AccessList.Entry(AccessList.READ, new Identity(scheme, id))));
        Znode znode = new Znode(1, 1, new Znode.Data(1, 1, 0, length), new Znode.Children(1, 0, 0), 0, acl, 0, false);
        return Obstacles.of(new ImportStep.Copy("/a", znode, null));
    }

    @Test
    void otherSchemesAndLargerDataCannotBeCopied() {
        assertThat(of("sasl", "kafka", 0)).isEqualTo(Kind.ACCESS_LIST);
        assertThat(of("x509", "CN=kafka", 0)).isEqualTo(Kind.ACCESS_LIST);
        assertThat(of("ip", "10.0.0.0/8", (1 << 20) + 1)).isEqualTo(Kind.DATA);
        assertThat(of("ip", "10.0.0.0/8", 1 << 20)).isNull();
    }

    @Test
    void fiveZnodesOfAKindAreNamed() {
        Obstacles obstacles = new Obstacles();
        for (int i = 1; i <= 7; i++) {
            obstacles.add(Kind.EPHEMERAL, "/" + i);
        }

        assertThatThrownBy(obstacles::check).hasMessageContaining("ephemeral: /1, /2, /3, /4, /5 and 2 more. Stop");
    }
}
