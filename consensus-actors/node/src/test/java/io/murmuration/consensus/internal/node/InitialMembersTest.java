package io.murmuration.consensus.internal.node;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.TestNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("real-time")
@Timeout(120)
class InitialMembersTest {

    private static final String SETTINGS = "murmuration.consensus { expect = 1, initial-members = [a] }";

    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
    }

    @Test
    void aNodeThatIsNotNamedJoinsWithTheSameSettings() {
        for (String name : List.of("a", "b")) {
            TestNode node = TestNode.joined(name, SETTINGS, List.copyOf(nodes));
            nodes.add(node);
            get(node.coordination.start());
        }

        assertThat(get(nodes.get(1).coordination.admin().status()).clusterId())
                .isEqualTo(get(nodes.get(0).coordination.admin().status()).clusterId());
    }
}
