package io.murmuration.spring.cloud;

import io.murmuration.membership.Membership;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceDefinition;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;

/**
 * This application as an instance of a service. Its port is 0 until the web server listens. Beans
 * may add to its metadata until the application has started.
 */
final class OwnRegistration implements Registration {

    private final DiscoveryProperties properties;
    private final Environment environment;
    private final Membership membership;
    private final String service;
    private final boolean secure;
    private final Map<String, String> metadata;

    OwnRegistration(DiscoveryProperties properties, Environment environment, Membership membership) {
        this.properties = properties;
        this.environment = environment;
        this.membership = membership;
        service = Instances.service(Objects.requireNonNullElse(
                properties.serviceName(), environment.getProperty("spring.application.name", "application")));
        secure = properties.scheme() == null
                ? servesHttps(environment)
                : properties.scheme() == DiscoveryProperties.Scheme.HTTPS;
        metadata = new LinkedHashMap<>(properties.metadata());
    }

    private static boolean servesHttps(Environment environment) {
        Binder binder = Binder.get(environment);
        return binder.bind("server.ssl.enabled", Boolean.class)
                .orElseGet(() -> binder.bind("server.ssl", Bindable.mapOf(String.class, Object.class))
                        .isBound());
    }

    /** Returns what to register, given what any instance would have. */
    ServiceDefinition complete(ServiceDefinition usual) {
        String path = properties.healthCheckPath();
        // The check asks this very process, whose certificate seldom has its address.
        List<Check> checks = path == null
                ? List.of()
                : List.of(secure ? Check.http(path).accepting(new Check.Tls("", "", false)) : Check.http(path));
        return new ServiceDefinition(
                usual.service(), "", usual.address(), usual.port(), usual.metadata(), checks, properties.tags());
    }

    /** Returns the id that the catalogue gives it. */
    @Override
    public String getInstanceId() {
        return membership.self().name() + ":" + getPort();
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getHost() {
        String hostname = properties.hostname();
        return Instances.host(Instances.address(hostname == null ? addressOfNode() : hostname));
    }

    private String addressOfNode() {
        return membership
                .view()
                .member(membership.self().name())
                .orElseThrow()
                .address()
                .host();
    }

    @Override
    public int getPort() {
        return Objects.requireNonNullElse(
                properties.port(), environment.getProperty("local.server.port", Integer.class, 0));
    }

    @Override
    public boolean isSecure() {
        return secure;
    }

    @Override
    public URI getUri() {
        return URI.create((secure ? "https://" : "http://") + getHost() + ":" + getPort());
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}
