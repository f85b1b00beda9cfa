package io.murmuration.membership.internal.jackson;

import akka.actor.typed.ActorRef;
import akka.serialization.jackson.TypedActorRefDeserializer;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Lets the thread that reads a message put references of its own in the place of some that the
 * message contains. Akka creates this module by its name in {@code murmuration-jackson.conf}.
 */
public final class ReadRefs extends SimpleModule {

    /** Chooses the references. */
    @FunctionalInterface
    public interface Replacing {

        /** Returns null to leave the path to Akka. */
        @Nullable
        ActorRef<?> at(String path);
    }

    private static final long serialVersionUID = 1;
    private static final ThreadLocal<@Nullable Replacing> CURRENT = new ThreadLocal<>();

    public ReadRefs() {
        addDeserializer(ActorRef.class, new Deserializer());
    }

    /**
     * Holds for this thread until {@link #end}. A serializer without this module reads as usual.
     */
    public static void begin(Replacing replacing) {
        CURRENT.set(replacing);
    }

    public static void end() {
        CURRENT.set(null);
    }

    private static final class Deserializer extends StdScalarDeserializer<ActorRef<?>> {

        private static final long serialVersionUID = 1;

        Deserializer() {
            super(ActorRef.class);
        }

        @Override
        public ActorRef<?> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            Replacing replacing = CURRENT.get();
            ActorRef<?> own = replacing != null && parser.hasToken(JsonToken.VALUE_STRING)
                    ? replacing.at(parser.getText())
                    : null;
            return own != null ? own : TypedActorRefDeserializer.instance().deserialize(parser, context);
        }
    }
}
