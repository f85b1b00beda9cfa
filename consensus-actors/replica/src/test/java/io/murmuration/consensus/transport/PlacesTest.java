package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.transport.Places.Kind;
import io.murmuration.security.internal.OpenFiles;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacesTest {

    /** Of these, clients may have 112; handshakes and members have 10 each. */
    private final OpenFiles files = new OpenFiles(320);

    private final Places<String> places = new Places<>(1_000, files);

    private static boolean connects(Places<String> port, String name, Kind kind, String node) {
        port.arrived(name);
        boolean admitted = port.admit(name, kind, node);
        if (!admitted) {
            port.left(name);
        }
        return admitted;
    }

    private static long admitted(Places<String> port, Kind kind, int count) {
        return IntStream.range(0, count)
                .filter(i -> connects(port, kind + "-" + i, kind, "node-" + i))
                .count();
    }

    @Test
    void portsShareTheFilesOfClientsAndReplicasNeedNoneOfThem() {
        assertThat(admitted(new Places<>(100, files), Kind.CLIENT, 200)).isEqualTo(100);
        assertThat(places.limit()).isEqualTo(12);

        assertThat(admitted(places, Kind.CLIENT, 200)).isEqualTo(12);
        assertThat(places.whyFull()).contains("ulimit -n");
        assertThat(admitted(places, Kind.REPLICA, 1_000)).isEqualTo(1_000);
    }

    @Test
    void aMemberWithAReplicaFindsRoomBesideAnyNumberOfOthers() {
        assertThat(admitted(places, Kind.MEMBER, 200)).isEqualTo(10 + 112);
        assertThat(connects(places, "requests", Kind.MEMBER, "voter")).isFalse();

        assertThat(connects(places, "control", Kind.REPLICA, "voter")).isTrue();
        assertThat(connects(places, "requests", Kind.MEMBER, "voter")).isTrue();
    }

    @Test
    void unfinishedHandshakesBorrowFreePlacesAndThenTheOldestClientGivesWay() {
        places.arrived("node");
        places.announced("node");
        IntStream.range(0, 10 + 112).forEach(i -> places.arrived("silent-" + i));
        assertThat(places.surplus()).isNull();

        places.arrived("client");
        assertThat(places.surplus()).isEqualTo("silent-0");
        places.left("silent-0");

        assertThat(places.surplus()).isNull();
        assertThat(places.admit("client", Kind.CLIENT, "client")).isTrue();
    }

    @Test
    void eachFileIsGivenBack() {
        admitted(places, Kind.CLIENT, 112);
        places.writes("CLIENT-0");
        places.arrived("writer");
        assertThat(places.displace("writer")).isEqualTo("CLIENT-1");
        assertThat(files.free()).isZero();

        IntStream.range(0, 112).forEach(i -> places.left("CLIENT-" + i));
        assertThat(files.free()).isEqualTo(111);
        places.left("writer");
        assertThat(files.free()).isEqualTo(112);
    }
}
