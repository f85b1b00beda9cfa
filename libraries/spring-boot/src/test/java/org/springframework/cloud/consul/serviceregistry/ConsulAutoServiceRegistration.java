package org.springframework.cloud.consul.serviceregistry;

/**
 * Stands in for the class of this name, which deregisters when its bean is destroyed. The real one
 * would make every application of these tests look for Consul.
 */
public record ConsulAutoServiceRegistration(Runnable deregister) implements AutoCloseable {

    @Override
    public void close() {
        deregister.run();
    }
}
