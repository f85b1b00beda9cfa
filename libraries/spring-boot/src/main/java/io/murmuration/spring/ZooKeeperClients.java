package io.murmuration.spring;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.internal.node.LocalTree;
import java.util.List;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Keeps clients of the node's own port for ZooKeeper within the life of that port. They are the
 * beans that depend on this one: Spring creates them after the node, and this destroys them before
 * the node stops, so that they can close their sessions.
 */
final class ZooKeeperClients implements SmartLifecycle {

    static final String BEAN = "murmurationZooKeeper";
    static final String PORT = "io.murmuration.zookeeper.ZooKeeperPort";

    private static final List<String> TYPES =
            List.of("org.apache.curator.framework.CuratorFramework", "org.apache.zookeeper.ZooKeeper");

    private final ActorSystem<?> system;
    private final ConfigurableListableBeanFactory beans;
    private volatile boolean running;

    ZooKeeperClients(ActorSystem<?> system, ConfigurableListableBeanFactory beans) {
        this.system = system;
        this.beans = beans;
    }

    /** Makes the clients of Curator and of ZooKeeper depend on this bean. */
    static void find(ConfigurableListableBeanFactory beans) {
        ClassLoader loader = beans.getBeanClassLoader();
        for (String type : TYPES) {
            if (!ClassUtils.isPresent(type, loader)) {
                continue;
            }
            for (String name : beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false)) {
                if (beans.containsBeanDefinition(name)) {
                    BeanDefinition client = beans.getBeanDefinition(name);
                    client.setDependsOn(StringUtils.addStringToArray(client.getDependsOn(), BEAN));
                }
            }
        }
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Without an open port they are clients of other servers, and end with all other beans. */
    @Override
    public void stop() {
        running = false;
        if (LocalTree.get(system).isWanted() && beans instanceof DefaultSingletonBeanRegistry singletons) {
            for (String client : singletons.getDependentBeans(BEAN)) {
                singletons.destroySingleton(client);
            }
        }
    }

    @Override
    public int getPhase() {
        return NodeLifecycle.PHASE + 1;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }
}
