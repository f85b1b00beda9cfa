package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Effect;
import io.murmuration.consensus.api.Bytes;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DurabilityTest {

    record Cart(String item) {}

    private static Effect handle(String note, Effect effect) throws Durability.Unfit {
        return new Durability<Effect, Cart>(Cart.class, () -> new Cart(""), (entity, cart, command) -> command)
                .handle(null, Bytes.of("{\"item\":\"tea\",\"note\":" + note + "}"), effect)
                .effect();
    }

    @Test
    void aStateWithAnUnknownValueDoesNotMoveIntoAMessage() throws Durability.Unfit {
        Effect move = Effect.delete().remind("order", Duration.ZERO, new Cart("tea"));

        assertThatThrownBy(() -> handle("1", move))
                .isInstanceOf(Durability.Unfit.class)
                .hasMessageContaining("'note'");
        assertThat(handle("null", move)).isSameAs(move);
        assertThat(handle("1", Effect.delete()).deletes()).isTrue();
    }
}
