package io.murmuration.membership.internal.variant;

import akka.actor.AbstractExtensionId;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.ExtensionIdProvider;

/**
 * Keeps an actor system from starting with both variants on its class path. This class alone has
 * another name in each variant, so that an actor system finds its own in any order of the jars.
 */
public final class AkkaVariantCheck extends AbstractExtensionId<AkkaVariantCheck>
        implements Extension, ExtensionIdProvider {

    @Override
    public AkkaVariantCheck lookup() {
        return this;
    }

    @Override
    public AkkaVariantCheck createExtension(ExtendedActorSystem system) {
        Variant.requireOne(system.dynamicAccess().classLoader());
        return this;
    }
}
