package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.internal.StashBufferImpl;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.scaladsl.ActorContext;
import akka.actor.typed.scaladsl.StashBuffer;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.internal.worker.AkkaStash.Persistent;
import io.murmuration.consensus.internal.worker.UnstashGuard.Deferred;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import scala.runtime.BoxedUnit;

/**
 * The stashes that the application fills in one actor. Akka does not report that a stash is made or
 * used. But a behavior refers to its stash, so this follows the references, the nearest first.
 */
final class Stashes {

    /** A behavior may also refer to all services of its application. */
    private static final int MAX_OBJECTS = 1_000;

    /** The search reads this many elements of a collection. Stashes among them do not count. */
    private static final int MAX_ELEMENTS = 200;

    /** Few persistent actors have a stash of their own, and all pay for the search. */
    private static final int MAX_OBJECTS_OF_PERSISTENT = 100;

    private static final String AKKA = Behavior.class.getPackageName().replace("actor.typed", "");
    private static final String TYPED = Behavior.class.getPackageName();
    private static final String PERSISTENCE = AKKA + "persistence.typed";
    private static final String VIEWS = Collections.class.getName() + "$";
    private static final Field OWNER = AkkaStash.field(StashBufferImpl.class, "ctx");

    /** The search ends at these. Another {@link Stashes} may know one from before a restart. */
    private static final List<Class<?>> WITHOUT_STASH = List.of(
            ActorRef.class,
            ActorContext.class,
            Origin.class,
            Coordination.class,
            Entities.class,
            EntityRef.class,
            Stashes.class);

    /** The fields that may lead to a stash. */
    private static final ClassValue<List<Field>> WAYS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            String name = type.getName();
            if (name.startsWith("java.")
                    || (name.startsWith(AKKA) && !buildsBehaviors(type))
                    || WITHOUT_STASH.stream().anyMatch(each -> each.isAssignableFrom(type))) {
                return List.of();
            }
            List<Field> ways = new ArrayList<>(type.getSuperclass() == null ? List.of() : get(type.getSuperclass()));
            try {
                Stream.of(type.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
                        .forEach(ways::add);
            } catch (LinkageError absent) {
                // A library has a field whose class is optional.
            }
            return List.copyOf(ways);
        }
    };

    /** Those of the JDK, apart from most views, whose collection may load from a database. */
    private static final ClassValue<Boolean> IS_PLAIN_COLLECTION = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            String name = type.getName();
            return (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type))
                    && name.startsWith("java.util.")
                    && (!name.startsWith(VIEWS)
                            || name.contains("Singleton")
                            || name.contains("Synchronized")
                            || name.endsWith("Map"));
        }
    };

    private final ActorContext<?> actor;
    private final Set<StashBuffer<?>> all = byIdentity();

    /** The elements that have left them, and wait before the guard. */
    private final List<Deferred> deferred;

    private @Nullable Persistent followed;

    /** Finds the stashes of a behavior of this actor. */
    Stashes(ActorContext<?> actor, Behavior<?> behavior, List<Deferred> deferred) {
        this.actor = actor;
        this.deferred = deferred;
        follow(behavior);
    }

    static <T> Set<T> byIdentity() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    /**
     * Counts the elements of the stashes that a behavior has, or an object that it refers to. Each
     * actor that stops is searched, so this goes no deeper, and reads no collection.
     */
    static int countNear(ActorContext<?> actor, Behavior<?> behavior) {
        Stashes near = new Stashes(actor, Behaviors.empty(), List.of());
        near.search(behavior, false, 0);
        return near.all.stream().mapToInt(StashBuffer::size).sum();
    }

    /** Adds those of a later behavior. A persistent actor changes only its state in a write. */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void follow(Behavior<?> behavior) {
        Persistent own = AkkaStash.persistentIn(behavior);
        if (own == null || followed == null || own.stash() != followed.stash() || own.handler() != followed.handler()) {
            followed = own;
            search(behavior, true, MAX_OBJECTS);
        }
    }

    static @Nullable ActorContext<?> ownerOf(Object stash) {
        return stash instanceof StashBufferImpl ? (ActorContext<?>) AkkaStash.read(OWNER, stash) : null;
    }

    /** @param far how many objects it reads beyond those that are near */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private void search(Object start, boolean isDeep, int far) {
        Set<Object> seen = byIdentity();
        ArrayDeque<Object> open = new ArrayDeque<>(List.of(start));
        // Most elements of collections are data, which would use the bound up.
        ArrayDeque<Object> later = new ArrayDeque<>();
        int left = far;
        while (seen.size() < MAX_OBJECTS && (!open.isEmpty() || (!later.isEmpty() && left > 0))) {
            left -= open.isEmpty() && !seen.contains(later.element()) ? 1 : 0;
            Object each = open.isEmpty() ? later.remove() : open.remove();
            if (each instanceof StashBufferImpl<?> stash) {
                if (ownerOf(stash) == actor) {
                    all.add(stash);
                }
            } else if (seen.add(each)) {
                Persistent own = each instanceof Behavior<?> inner ? AkkaStash.persistentIn(inner) : null;
                if (own != null && seen.add(own.stash())) {
                    // Each interceptor around it leads here.
                    all.add(own.stash());
                    search(own.handler(), false, Math.min(far, MAX_OBJECTS_OF_PERSISTENT));
                }
                if (isDeep) {
                    referredBy(each, open::add, true);
                } else {
                    nearTo(each, open, later);
                }
                if (isDeep && (IS_PLAIN_COLLECTION.get(each.getClass()) || isViewOfPlain(each))) {
                    elementsOf(each, open, later);
                }
            }
        }
    }

    private static void nearTo(Object owner, ArrayDeque<Object> open, ArrayDeque<Object> later) {
        boolean isOfAkka = buildsBehaviors(owner.getClass());
        boolean isPartOfBehavior =
                isOfAkka || owner instanceof Behavior || owner.getClass().isHidden();
        referredBy(
                owner,
                next -> (isPartOfBehavior || next instanceof StashBufferImpl ? open : later).add(next),
                isOfAkka);
    }

    /** Returns whether a class of Akka holds the handlers of an application. */
    private static boolean buildsBehaviors(Class<?> type) {
        String name = type.getName();
        return name.startsWith(TYPED) || (name.startsWith(PERSISTENCE) && name.contains(".javadsl."));
    }

    /** A view returns the spliterator of its collection, whose class tells what that is. */
    private static boolean isViewOfPlain(Object object) {
        if (!(object instanceof Collection<?> view)
                || !view.getClass().getName().startsWith(VIEWS)) {
            return false;
        }
        try {
            Class<?> owner = view.spliterator().getClass().getEnclosingClass();
            return owner != null && IS_PLAIN_COLLECTION.get(owner);
        } catch (RuntimeException ofLibrary) {
            return false;
        }
    }

    private static void elementsOf(Object owner, ArrayDeque<Object> open, ArrayDeque<Object> later) {
        try {
            Iterator<?> elements = (owner instanceof Map<?, ?> map ? map.values() : (Collection<?>) owner).iterator();
            for (int count = 0; count < MAX_ELEMENTS && elements.hasNext(); ) {
                Object next = elements.next();
                count += next instanceof StashBufferImpl ? 0 : 1;
                if (next instanceof StashBufferImpl) {
                    open.addFirst(next);
                } else if (next != null && !(next instanceof String || next instanceof Number)) {
                    (IS_PLAIN_COLLECTION.get(next.getClass()) ? open : later).add(next);
                }
            }
        } catch (RuntimeException shared) {
            // Another thread changes it, so it has no stash of this actor.
        }
    }

    private static void referredBy(Object owner, Consumer<Object> open, boolean readsArrays) {
        if (owner instanceof Optional<?> holder) {
            holder.ifPresent(open);
        } else if (owner instanceof AtomicReference<?> holder) {
            Optional.ofNullable(holder.get()).ifPresent(open);
        }
        for (Field way : WAYS.get(owner.getClass())) {
            Object next = AkkaStash.read(way, owner);
            // A builder has its handlers in an array or a list. The last is as near as the first.
            if (next instanceof Object[] few && readsArrays && few.length <= MAX_ELEMENTS) {
                Stream.of(few).filter(Objects::nonNull).forEach(open);
            } else if (next instanceof scala.collection.immutable.List<?> handlers
                    && buildsBehaviors(owner.getClass())) {
                handlers.foreach(each -> {
                    open.accept(each);
                    return BoxedUnit.UNIT;
                });
            } else if (next != null) {
                open.accept(next);
            }
        }
    }

    /** Returns how often an object waits. A constant may have been sent several times. */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    int count(Object element) {
        int[] count = {0};
        forEach(each -> count[0] += each == element ? 1 : 0);
        return count[0];
    }

    /** Removes an element. Akka cannot remove one, so this clears its stash and adds the others. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // It gets its own elements back.
    void remove(Object element) {
        for (StashBuffer<?> stash : all) {
            List<Object> kept = new ArrayList<>();
            stash.foreach(each -> {
                kept.add(each);
                return BoxedUnit.UNIT;
            });
            if (kept.removeIf(each -> each == element)) {
                stash.clear();
                kept.forEach(((StashBuffer<Object>) stash)::stash);
            }
        }
    }

    /** Returns how often each element waits. */
    IdentityHashMap<Object, Integer> counts() {
        IdentityHashMap<Object, Integer> counts = new IdentityHashMap<>();
        forEach(each -> counts.merge(each, 1, Integer::sum));
        return counts;
    }

    /** Returns the elements of all stashes, by their identity. */
    Set<Object> elements() {
        Set<Object> elements = byIdentity();
        forEach(elements::add);
        return elements;
    }

    private void forEach(Consumer<Object> action) {
        deferred.forEach(each -> action.accept(each.element));
        for (StashBuffer<?> stash : all) {
            stash.foreach(element -> {
                action.accept(AkkaStash.commandOf(element));
                return BoxedUnit.UNIT;
            });
        }
    }
}
