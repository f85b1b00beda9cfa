package io.murmuration.spring.cloud;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How the application registers itself. The names are those of Spring Cloud Consul.
 *
 * <p>The check of {@code healthCheckPath} accepts any certificate. With {@code secure=true} in the
 * metadata, clients call the instance over HTTPS.
 *
 * @param enabled whether there are discovery and registration
 * @param register whether the application registers itself
 * @param serviceName null = {@code spring.application.name}
 * @param hostname null = the address of the node
 * @param port null = that of the web server
 * @param scheme null = that of the web server
 * @param healthCheckPath null = no check
 */
@ConfigurationProperties(prefix = DiscoveryProperties.PREFIX, ignoreUnknownFields = false)
record DiscoveryProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("true") boolean register,
        @Nullable String serviceName,
        @Nullable String hostname,
        @Nullable Integer port,
        @Nullable Scheme scheme,
        @Nullable String healthCheckPath,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue List<String> tags) {

    static final String PREFIX = "spring.cloud.murmuration.discovery";

    enum Scheme {
        HTTP,
        HTTPS
    }
}
