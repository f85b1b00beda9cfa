package io.murmuration.spring.cloud;

import io.murmuration.services.api.ServiceInstance;
import java.util.LinkedHashMap;
import java.util.Locale;
import org.springframework.cloud.client.DefaultServiceInstance;

/** Translates names and instances between Spring Cloud and the catalogue. */
final class Instances {

    /** The metadata that is {@code true} for HTTPS, as with Spring Cloud Consul. */
    static final String SECURE = "secure";

    private Instances() {}

    /** Returns the name in the catalogue: {@code Order_Service} is {@code order-service}. */
    static String service(String serviceId) {
        return serviceId
                .toLowerCase(Locale.ROOT)
                .replace('_', '-')
                .replace('.', '-')
                .replace(' ', '-');
    }

    /** Returns an address as the host of a URI, where one of IPv6 has brackets. */
    static String host(String address) {
        return address.contains(":") ? "[" + address + "]" : address;
    }

    static String address(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** Spring Cloud would call an instance without a port at port 0. */
    static boolean hasPort(ServiceInstance instance) {
        return instance.port() != 0;
    }

    static org.springframework.cloud.client.ServiceInstance forSpring(ServiceInstance instance) {
        return new DefaultServiceInstance(
                instance.id(),
                instance.service(),
                host(instance.address()),
                instance.port(),
                Boolean.parseBoolean(instance.metadata().get(SECURE)),
                new LinkedHashMap<>(instance.metadata()));
    }
}
