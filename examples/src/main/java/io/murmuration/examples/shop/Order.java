package io.murmuration.examples.shop;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.Effect;
import io.murmuration.membership.WireMessage;
import java.util.List;
import java.util.stream.Stream;

/**
 * An order reserves its items. It gives them back if one is sold out, or if it is not paid in time.
 *
 * @param missing how many of its items are not reserved yet
 */
record Order(Status status, int missing, List<String> reserved) {

    enum Status implements WireMessage {
        UNKNOWN,
        PLACED,
        RESERVED,
        PAID,
        CANCELLED
    }

    sealed interface Command extends WireMessage {}

    record Place(List<String> items) implements Command {}

    record Reserved(String item) implements Command {}

    record Cancel() implements Command {}

    record Pay(ActorRef<Status> replyTo) implements Command {}

    record Show(ActorRef<Status> replyTo) implements Command {}

    static final Order NONE = new Order(Status.UNKNOWN, 0, List.of());

    Effect handle(Shop shop, String id, Command command) {
        return switch (command) {
            case Place place -> status == Status.UNKNOWN ? place(shop, id, place.items()) : Effect.none();
            case Reserved one -> reserved(shop, one.item());
            case Cancel _ -> cancel(shop);
            case Pay pay ->
                // After this effect the reminder cannot come, even if it is due at this moment.
                status == Status.RESERVED
                        ? Effect.save(new Order(Status.PAID, 0, reserved))
                                .forget("expire")
                                .thenReply(pay.replyTo(), Status.PAID)
                        : Effect.none().thenReply(pay.replyTo(), status);
            case Show show -> Effect.none().thenReply(show.replyTo(), status);
        };
    }

    private static Effect place(Shop shop, String id, List<String> items) {
        Effect effect = Effect.save(new Order(Status.PLACED, items.size(), List.of()))
                .remind("expire", shop.timeToPay(), new Cancel());
        for (String item : items) {
            effect = effect.send(shop.stock(item), new Stock.Reserve(id));
        }
        return effect;
    }

    private Effect reserved(Shop shop, String item) {
        if (status == Status.CANCELLED) {
            return Effect.none().send(shop.stock(item), new Stock.Supply(1));
        }
        List<String> more = Stream.concat(reserved.stream(), Stream.of(item)).toList();
        return Effect.save(new Order(missing == 1 ? Status.RESERVED : Status.PLACED, missing - 1, more));
    }

    private Effect cancel(Shop shop) {
        Effect effect = Effect.save(new Order(Status.CANCELLED, 0, List.of())).forget("expire");
        for (String item : reserved) {
            effect = effect.send(shop.stock(item), new Stock.Supply(1));
        }
        return effect;
    }
}
