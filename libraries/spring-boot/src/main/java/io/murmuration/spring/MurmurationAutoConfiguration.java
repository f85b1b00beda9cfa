package io.murmuration.spring;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.management.Management;
import io.murmuration.membership.Membership;
import io.murmuration.micrometer.MurmurationMetrics;
import io.murmuration.services.Services;
import io.murmuration.services.internal.ConsulFigures;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Makes a node part of an application. Its settings are the properties {@code murmuration.*}. An
 * application that has a bean of type {@link ActorSystem} or {@link Murmuration} uses that node
 * instead. {@code murmuration.spring.enabled = false} switches all of this off.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "murmuration.spring.enabled", matchIfMissing = true)
public class MurmurationAutoConfiguration {

    /** The application context stops the node, not Akka. */
    private static final String NO_HOOKS = """
            akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
            akka.jvm-shutdown-hooks = off
            """;

    static final String HEALTH = "management.health.murmuration.enabled";

    static final String SYSTEM = "murmurationActorSystem";

    @Bean(name = SYSTEM, destroyMethod = "terminate")
    @ConditionalOnMissingBean(ActorSystem.class)
    ActorSystem<?> murmurationActorSystem(Environment environment, ObjectProvider<Murmuration> started) {
        Murmuration node = started.getIfAvailable();
        return node != null ? node.system() : createSystem(environment);
    }

    static ActorSystem<?> createSystem(Environment environment) {
        SpringSettings settings = new SpringSettings(environment);
        return settings.checked(() -> {
            Config own = settings.read().withFallback(ConfigFactory.parseString(NO_HOOKS));
            return Murmuration.createSystem(own);
        });
    }

    // A child context leaves the node to its parent, if that has these beans.
    @Bean(name = DataSourceHandover.BEAN)
    @ConditionalOnMissingBean
    DataSourceHandover murmurationDataSourceHandover(ActorSystem<?> system, ConfigurableListableBeanFactory beans) {
        return new DataSourceHandover(system, beans);
    }

    @Bean
    @DependsOn(DataSourceHandover.BEAN)
    @ConditionalOnMissingBean
    NodeLifecycle murmurationNodeLifecycle(ActorSystem<?> system, Environment environment) {
        return new NodeLifecycle(system, SpringSettings.own(environment, SpringSettings.AWAIT_CLUSTER, "0s"));
    }

    @Bean
    WorkersLifecycle murmurationWorkersLifecycle(
            Coordination coordination,
            LeaderOnlyPostProcessor leaderOnly,
            ServicesListener services,
            Environment environment,
            ApplicationContext context) {
        return new WorkersLifecycle(
                coordination,
                leaderOnly.gates(),
                services,
                SpringSettings.duration(environment, "spring.lifecycle.timeout-per-shutdown-phase", "30s"),
                context.getBeanNamesForType(NodeLifecycle.class).length > 0);
    }

    @Bean
    @ConditionalOnMissingBean
    HandoverListener murmurationHandoverListener(ApplicationContext context, Coordination coordination) {
        return new HandoverListener(context, coordination);
    }

    @Bean
    @ConditionalOnMissingBean
    ServicesListener murmurationServicesListener(ApplicationContext context, ActorSystem<?> system) {
        return new ServicesListener(context, system);
    }

    @Bean
    static LeaderOnlyPostProcessor murmurationLeaderOnly(Environment environment) {
        LeaderOnlyPostProcessor processor = new LeaderOnlyPostProcessor();
        processor.setProxyTargetClass(environment.getProperty("spring.aop.proxy-target-class", Boolean.class, true));
        return processor;
    }

    /** Returns the members of the cluster. */
    @Bean
    @ConditionalOnMissingBean
    Membership murmurationMembership(NodeLifecycle lifecycle) {
        return lifecycle.node().membership();
    }

    /** Returns what the nodes agree on. */
    @Bean
    @DependsOn(DataSourceHandover.BEAN)
    @ConditionalOnMissingBean
    Coordination murmurationCoordination(NodeLifecycle lifecycle) {
        return lifecycle.node().coordination();
    }

    /** Returns locks whose owners are the threads of this application. */
    @Bean
    @ConditionalOnMissingBean
    Locks murmurationLocks(Coordination coordination) {
        return coordination.locks();
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    ConfigService murmurationConfig(NodeLifecycle lifecycle) {
        return ConfigService.get(lifecycle.node().system());
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    Services murmurationServices(NodeLifecycle lifecycle) {
        return Services.get(lifecycle.node().system());
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    Management murmurationManagement(ActorSystem<?> system) {
        return Management.get(system);
    }

    @Bean
    @Lazy
    NodeStatus murmurationStatus(ActorSystem<?> system, NodeLifecycle lifecycle, LeaderOnlyPostProcessor leaderOnly) {
        return new NodeStatus(system, lifecycle, leaderOnly.gates());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({MurmurationMetrics.class, MeterRegistry.class})
    static class Metrics {

        @Bean
        @ConditionalOnMissingBean
        MurmurationMetrics murmurationMetrics(ActorSystem<?> system) {
            return new MurmurationMetrics(system);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
    static class ActuatorEndpoint {

        @Bean
        @ConditionalOnAvailableEndpoint
        @ConditionalOnMissingBean
        MurmurationEndpoint murmurationEndpoint(NodeStatus status) {
            return new MurmurationEndpoint(status);
        }
    }

    /** The health of Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnProperty(name = HEALTH, matchIfMissing = true)
    static class Health {

        @Bean
        @ConditionalOnMissingBean(name = "murmurationHealthIndicator")
        NodeHealth murmurationHealthIndicator(NodeStatus status) {
            return new NodeHealth(status);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = NodeHealthOfBoot3.INDICATOR)
    @ConditionalOnProperty(name = HEALTH, matchIfMissing = true)
    static class HealthOfBoot3 {

        @Bean
        @ConditionalOnMissingBean(name = "murmurationHealthIndicator")
        NodeHealthOfBoot3 murmurationHealthIndicator(ObjectProvider<NodeStatus> status) {
            return new NodeHealthOfBoot3(status);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.murmuration.zookeeper.ZooKeeperPort")
    static class ZooKeeper {

        private static final String BEAN = "murmurationZooKeeper";

        @Bean
        static BeanFactoryPostProcessor murmurationZooKeeperFinder() {
            return beans -> PortClients.find(
                    beans, BEAN, "org.apache.curator.framework.CuratorFramework", "org.apache.zookeeper.ZooKeeper");
        }

        @Bean(name = BEAN)
        PortClients murmurationZooKeeper(NodeLifecycle lifecycle, ConfigurableListableBeanFactory beans) {
            ActorSystem<?> system = lifecycle.node().system();
            return new PortClients(BEAN, () -> LocalTree.get(system).isWanted(), beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = Consul.REGISTRATION)
    static class Consul {

        static final String REGISTRATION =
                "org.springframework.cloud.consul.serviceregistry.ConsulAutoServiceRegistration";

        private static final String BEAN = "murmurationConsul";

        @Bean
        static BeanFactoryPostProcessor murmurationConsulFinder() {
            return beans -> PortClients.find(beans, BEAN, REGISTRATION);
        }

        @Bean(name = BEAN)
        PortClients murmurationConsul(NodeLifecycle lifecycle, ConfigurableListableBeanFactory beans) {
            ActorSystem<?> system = lifecycle.node().system();
            return new PortClients(BEAN, () -> ConsulFigures.of(system).isPresent(), beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static class ShedLock {

        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        MurmurationLockProvider murmurationLockProvider(Coordination coordination) {
            return new MurmurationLockProvider(coordination);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static class Integration {

        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        MurmurationLockRegistry murmurationLockRegistry(Coordination coordination) {
            return new MurmurationLockRegistry(coordination);
        }
    }
}
