package io.murmuration.consensus.store;

import static io.murmuration.consensus.api.ConfigEdit.remove;
import static io.murmuration.consensus.api.ConfigEdit.restore;
import static io.murmuration.consensus.api.ConfigEdit.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.ConfigOrigin;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.config.PublishCommand;
import io.murmuration.consensus.config.StoredVersion;
import io.murmuration.consensus.machine.FeatureLevel;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigCodecTest {

    private static final Publication ALL_FORMS = new Publication(
            List.of(set("a", "1"), remove("b").expecting(3), restore("c", 2).expecting(0)), "me", 7);

    private final Store store = Stores.fresh();

    @Test
    void theBytesOfFormatOneDoNotChange() {
        assertThat(HexFormat.of().formatHex(ConfigCodec.encode(ALL_FORMS)))
                .isEqualTo("0901" + "00026d65" + "07" + "03"
                        + "01" + "000161" + "ffffffffffffffff" + "0000000131"
                        + "02" + "000162" + "0000000000000003"
                        + "03" + "000163" + "0000000000000000" + "0000000000000002");
        assertThat(HexFormat.of().formatHex(ConfigCodec.encodeHistory("a"))).isEqualTo("0901" + "000161");
        StoredVersion storedVersion =
                new StoredVersion(5, new ConfigOrigin("me", Instant.ofEpochMilli(9), 6, 2), false, Bytes.of("x"));
        assertThat(HexFormat.of().formatHex(storedVersion.encode().toArray()))
                .isEqualTo("0100" + "0000000000000005" + "0000000000000006" + "0000000000000009" + "0000000000000002"
                        + "00026d65" + "78");
    }

    @Test
    void everyEditIsDecodedAsItWasEncoded() {
        Input input = new Input(ByteBuffer.wrap(ConfigCodec.encode(ALL_FORMS)));
        input.u2();

        assertThat(new PublishCommand(input, Stores.fresh().recipeKeys()).publication())
                .isEqualTo(ALL_FORMS);
        StoredVersion removal =
                new StoredVersion(5, new ConfigOrigin("ü", Instant.ofEpochMilli(-9), 6, 0), true, Bytes.EMPTY);
        assertThat(StoredVersion.decode(removal.encode())).isEqualTo(removal);
    }

    @Test
    void aTruncatedDocumentIsRejected() {
        Bytes whole = new StoredVersion(5, new ConfigOrigin("me", Instant.EPOCH, 6, 0), false, Bytes.EMPTY).encode();
        for (int length = 0; length < whole.size(); length++) {
            byte[] cut = new byte[length];
            System.arraycopy(whole.toArray(), 0, cut, 0, length);
            assertThatThrownBy(() -> StoredVersion.decode(Bytes.wrap(cut)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomBytesNeverBreakAStore(long seed) {
        Random random = new Random(seed);
        byte[] good = ConfigCodec.encode(ALL_FORMS);
        byte[] question = ConfigCodec.encodeHistory("a");
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = (i % 10 == 0 ? question : good).clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[2 + random.nextInt(bytes.length - 2)] = (byte) random.nextInt(256);
            }
            ByteBuffer damaged = ByteBuffer.wrap(bytes, 0, bytes.length - (random.nextInt(4) == 0 ? 1 : 0));
            boolean fine = store.refuse(damaged) == null;
            long revision = store.revision();
            byte[] answer = store.apply(Stores.AT, damaged);
            store.query(damaged);

            assertThat(fine || answer[0] != StoreFormat.OK).isTrue();
            assertThat(store.revision()).isEqualTo(answer[0] == StoreFormat.OK ? revision + 1 : revision);
            refused += fine ? 0 : 1;
        }
        assertThat(refused).isBetween(1_000, 19_000);
    }

    @Test
    void absentDocumentsFollowTheEditsAndNeedTheirLevel() {
        Publication publication = Publication.by("", ConfigEdit.set("a", "x"));
        byte[] plain = ConfigCodec.encode(publication);
        byte[] guarded = ConfigCodec.encode(publication, List.of("b"));

        assertThat(HexFormat.of().formatHex(guarded))
                .isEqualTo(HexFormat.of().formatHex(plain) + "00000001" + "000162");
        assertThat(Stores.fresh().levelOf(ByteBuffer.wrap(plain))).isEqualTo(FeatureLevel.LOCKS);
        assertThat(Stores.fresh().levelOf(ByteBuffer.wrap(guarded))).isEqualTo(FeatureLevel.ABSENT_DOCUMENTS);
    }
}
