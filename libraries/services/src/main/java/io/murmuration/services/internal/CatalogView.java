package io.murmuration.services.internal;

import io.murmuration.services.api.ServiceInstance;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Instances in this process, which follow the store. Thread-safe; reads do not block. */
public interface CatalogView extends AutoCloseable {

    /** Begins to follow the store. */
    void start();

    /**
     * Completed when it is complete for the first time. Fails if the store cannot be read by the
     * deadline of a request; it goes on trying.
     */
    CompletionStage<?> ready();

    /** Returns whether the store has been read. */
    boolean isComplete();

    /** Returns the number of instances, in rotation or not. */
    int size();

    /** Returns the instances in rotation, sorted by id; for an empty name those of all services. */
    List<ServiceInstance> inRotation(String service);

    /** Ends it: it keeps what it has. */
    @Override
    void close();
}
