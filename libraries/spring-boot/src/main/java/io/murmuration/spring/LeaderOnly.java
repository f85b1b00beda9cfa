package io.murmuration.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs code on the node that leads an election, and on no other.
 *
 * <p>On a method without a result, such as a {@code @Scheduled} one: a call does nothing on the
 * other nodes. If this node stops leading while the method runs, its thread is interrupted before
 * another node can lead, and leadership is released when the method has returned. A method that
 * ignores the interrupt can run beside that of the next leader once the session of this node has
 * expired: pass the token of {@link CurrentLeadership} to what it changes.
 *
 * <p>On a {@code SmartLifecycle} bean, at its class or its {@code @Bean} method: the bean is
 * started when this node leads, and stopped before another node can.
 *
 * <p>As with {@code @Transactional}, a call from within the same object is not checked.
 *
 * <p>If the {@code stop} of a {@code SmartLifecycle} bean outlasts the session, the beans of two
 * nodes run at the same time.
 *
 * <p>If the {@code stop} of a {@code SmartLifecycle} bean outlasts the session, the beans of two
 * nodes run at the same time.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface LeaderOnly {

    /**
     * Returns the name of the election, the same on all nodes. It may have placeholders: {@code
     * "${billing.election}"}.
     */
    String value();
}
