package io.murmuration.consensus.durable;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.durable.EntityCommand.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which commands may share one read of the store. */
class DurableLifeTest implements DurableLife.Effects<String> {

    private final List<String> log = new ArrayList<>();
    private final DurableLife<String> life =
            new DurableLife<>(new Target("cart", 1, 0, "ann"), Compare.leads("_slot/cart/0", 9), this);
    private long arrivals;

    @Test
    void aReadConfirmsOnlyTheCommandsThatHadArrivedWhenItBegan() {
        arrivals = 2;
        life.offer(new DurableLife.Offer<>("first", 1, null));
        arrivals = 3;
        life.loaded(new EntityQuery.Loaded(Verdict.STALE, 5, Bytes.of("old")));
        life.offer(new DurableLife.Offer<>("second", 2, null));
        life.offer(new DurableLife.Offer<>("third", 3, null));
        life.loaded(new EntityQuery.Loaded(Verdict.STALE, 6, Bytes.of("new")));

        assertThat(String.join(", ", log))
                .isEqualTo("load, first sees old, first ends, second sees old, second ends,"
                        + " third sees old, load, third sees new, third ends");
    }

    @Override
    public void load(EntityQuery.Load query) {
        log.add("load");
    }

    @Override
    public void write(Step step) {
        log.add("write");
    }

    @Override
    public boolean take(String command) {
        return true;
    }

    @Override
    public DurableLife.Decision decide(String command, Bytes state) {
        log.add(command + " sees " + state.utf8());
        return new DurableLife.Decision(Step.Change.NONE, null);
    }

    @Override
    public void ended(String command, Ending ending) {
        log.add(command + " ends");
    }

    @Override
    public void fenced() {
        log.add("fenced");
    }

    @Override
    public long arrivals() {
        return arrivals;
    }
}
