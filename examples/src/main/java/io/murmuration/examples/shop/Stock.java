package io.murmuration.examples.shop;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.Effect;
import io.murmuration.membership.WireMessage;

/** How many pieces of one item are free. */
record Stock(int free) {

    sealed interface Command extends WireMessage {}

    record Supply(int pieces) implements Command {}

    record Reserve(String order) implements Command {}

    record Count(ActorRef<Integer> replyTo) implements Command {}

    Effect handle(Shop shop, String item, Command command) {
        if (command instanceof Supply supply) {
            return Effect.save(new Stock(free + supply.pieces()));
        } else if (command instanceof Reserve reserve) {
            return free == 0
                    ? Effect.none().send(shop.order(reserve.order()), new Order.Cancel())
                    : Effect.save(new Stock(free - 1)).send(shop.order(reserve.order()), new Order.Reserved(item));
        }
        return Effect.none().thenReply(((Count) command).replyTo(), free);
    }
}
