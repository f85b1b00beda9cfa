package io.murmuration.lab.faults;

import akka.actor.typed.ActorRef;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import io.murmuration.consensus.EntityType;
import io.murmuration.membership.WireMessage;
import java.util.List;
import java.util.stream.Stream;

/** The event-sourced cart that the manual shows. {@link EventSourcedTest} runs it. */
final class CartSnippets {

    private CartSnippets() {}

    // tag::event-sourced
    interface Command extends WireMessage {}

    record Add(String item) implements Command {}

    record Size(ActorRef<Integer> replyTo) implements Command {}

    record Added(String item) implements WireMessage {}

    static final class Cart extends EventSourcedBehavior<Command, Added, List<String>> {

        Cart(String id) {
            super(PersistenceId.of("cart", id));
        }

        @Override
        public List<String> emptyState() {
            return List.of();
        }

        @Override
        public CommandHandler<Command, Added, List<String>> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(Add.class, add -> Effect().persist(new Added(add.item())))
                    .onCommand(Size.class, (items, size) -> Effect().reply(size.replyTo(), items.size()))
                    .build();
        }

        @Override
        public EventHandler<List<String>, Added> eventHandler() {
            return (items, added) ->
                    Stream.concat(items.stream(), Stream.of(added.item())).toList();
        }
    }

    static EntityType<Command> carts() {
        return EntityType.of("cart", Command.class, 32, entity -> new Cart(entity.id()));
    }
    // end::event-sourced
}
