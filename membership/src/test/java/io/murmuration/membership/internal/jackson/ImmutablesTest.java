package io.murmuration.membership.internal.jackson;

import static io.murmuration.membership.internal.jackson.JsonStatesTest.save;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.junit.jupiter.api.Test;

class ImmutablesTest {

    /** The shape that Immutables generates, and a setter whose value is not stored. */
    static final class Immutable {
        final int cents;

        private Immutable(int cents) {
            this.cents = cents;
        }

        @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.NONE)
        static final class Json {
            int value;

            @JsonProperty("cents")
            void setCents(int cents) {
                value = cents;
            }

            @JsonProperty("euros")
            void setEuros(int euros) {
                value = 100 * euros;
            }
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Immutable fromJson(Json json) {
            return new Immutable(json.value);
        }
    }

    @Test
    void theInputOfAFactoryMayTakeWhatTheCreatedClassStores() {
        String stored = "{'cents':1,'in':'EUR'}";

        assertThat(save(Immutable.class, stored, was -> was)).isEqualTo(stored);
        assertThatThrownBy(() -> save(Immutable.class, "{'euros':1}", was -> was))
                .hasMessageContaining("'euros'");
    }
}
