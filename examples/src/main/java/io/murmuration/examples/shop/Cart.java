package io.murmuration.examples.shop;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.Effect;
import io.murmuration.membership.WireMessage;
import java.util.List;
import java.util.stream.Stream;

/** The cart of one customer. */
record Cart(List<String> items) {

    sealed interface Command extends WireMessage {}

    record Add(String item, ActorRef<Integer> replyTo) implements Command {}

    record CheckOut(String order, ActorRef<Integer> replyTo) implements Command {}

    static final Cart EMPTY = new Cart(List.of());

    Effect handle(Shop shop, Command command) {
        if (command instanceof Add add) {
            List<String> more =
                    Stream.concat(items.stream(), Stream.of(add.item())).toList();
            return Effect.save(new Cart(more)).thenReply(add.replyTo(), more.size());
        }
        CheckOut checkOut = (CheckOut) command;
        // One step empties the cart and places the order: no crash can do only one of them.
        Effect place = Effect.delete().send(shop.order(checkOut.order()), new Order.Place(items));
        return (items.isEmpty() ? Effect.none() : place).thenReply(checkOut.replyTo(), items.size());
    }
}
