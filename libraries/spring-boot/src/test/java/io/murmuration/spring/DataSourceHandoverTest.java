package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("real-time")
class DataSourceHandoverTest {

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final ActorSystem<Void> system =
            ActorSystem.create(Behaviors.empty(), "handover", ConfigFactory.parseString("""
                    akka.actor.provider = local
                    murmuration.consensus.arbiter.url = datasource
                    """));

    @AfterEach
    void stop() {
        system.terminate();
    }

    @Test
    void anArbiterThatWasOpenedBeforeGetsTheDataSourceBean() throws IOException {
        beans.registerSingleton("shop", new DriverManagerDataSource("jdbc:h2:mem:handover"));
        try (Arbiter arbiter = Arbiters.open("datasource", system)) {
            assertThatIOException().isThrownBy(() -> arbiter.read("r")).withMessageContaining("ArbiterDataSource.set");

            new DataSourceHandover(system, beans);

            Arbiters.test(arbiter, "probe");
            arbiter.put("f", out -> out.write(1));
            assertThat(arbiter.list("")).containsExactly("f");
        }
    }

    @Test
    void anApplicationWithoutADataSourceDoesNotStart() {
        assertThatThrownBy(() -> new DataSourceHandover(system, beans))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("needs one bean of type DataSource");
    }
}
