package io.murmuration.spring;

import io.murmuration.consensus.Coordination;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Begins the handover of the node's vote when the context begins to close. It then runs beside the
 * listeners and life cycles of the application, which may all use the store until their end.
 */
final class HandoverListener implements ApplicationListener<ContextClosedEvent>, Ordered {

    private final ApplicationContext context;
    private final Coordination coordination;

    HandoverListener(ApplicationContext context, Coordination coordination) {
        this.context = context;
        this.coordination = coordination;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        // Events of child contexts arrive here, too, such as that of a management port.
        if (event.getApplicationContext().equals(context)) {
            coordination.beginToLeave();
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
