package io.murmuration.spring;

import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Keeps clients of one of the node's own ports within the life of that port. They are the beans
 * that depend on this one: Spring creates them after the node, and this destroys them before the
 * node stops, so that they can close their sessions or deregister.
 */
final class PortClients implements SmartLifecycle {

    private final String name;
    private final BooleanSupplier isOpen;
    private final ConfigurableListableBeanFactory beans;
    private volatile boolean running;

    /** @param name of this bean */
    PortClients(String name, BooleanSupplier isOpen, ConfigurableListableBeanFactory beans) {
        this.name = name;
        this.isOpen = isOpen;
        this.beans = beans;
    }

    /** Makes the beans of these types depend on the bean of a port. */
    static void find(ConfigurableListableBeanFactory beans, String port, String... types) {
        ClassLoader loader = beans.getBeanClassLoader();
        for (String type : types) {
            if (!ClassUtils.isPresent(type, loader)) {
                continue;
            }
            for (String name : beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false)) {
                if (beans.containsBeanDefinition(name)) {
                    BeanDefinition client = beans.getBeanDefinition(name);
                    client.setDependsOn(StringUtils.addStringToArray(client.getDependsOn(), port));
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
        if (isOpen.getAsBoolean() && beans instanceof DefaultSingletonBeanRegistry singletons) {
            for (String client : singletons.getDependentBeans(name)) {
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
