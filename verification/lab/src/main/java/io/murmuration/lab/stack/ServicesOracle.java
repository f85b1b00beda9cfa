package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The true content of the catalogue. */
final class ServicesOracle implements RecipeOracle {

    private final StackCluster cluster;
    private final Map<Bytes, ServiceInstance> instances = new TreeMap<>();

    ServicesOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void applied(byte[] command, byte[] answer, @Nullable Changed made) {
        changed(made);
    }

    @Override
    public void changed(@Nullable Changed made) {
        if (made == null) {
            return;
        }
        for (Change change : made.changes()) {
            Bytes key = change.entry().key();
            boolean ours = key.startsWith(InstanceCodec.prefix(""));
            if (ours && change.isDelete()) {
                instances.remove(key);
                cluster.tally().add(Count.INSTANCES_GONE);
            } else if (ours) {
                ServiceInstance instance =
                        InstanceCodec.decode(key, change.entry().value());
                ServiceInstance before = instances.put(key, instance);
                Invariant.SERVICES.require(
                        before == null || before.uid() <= instance.uid(),
                        () -> "an earlier process has replaced " + before + " by " + instance);
                cluster.tally().add(Count.INSTANCES_WRITTEN);
            }
        }
    }

    /** Returns the health of an instance; null if the catalogue does not have it. */
    @Nullable
    Health health(Bytes key) {
        ServiceInstance instance = instances.get(key);
        return instance == null ? null : instance.health();
    }

    @Override
    public @Nullable String remaining() {
        for (ServiceInstance instance : instances.values()) {
            StackClient client = cluster.clientNamed(instance.node() + "." + instance.uid());
            if (client == null || !client.clientWorkload().services().offers(instance.id())) {
                return "the catalogue has an instance that is gone: " + instance;
            }
        }
        return null;
    }
}
