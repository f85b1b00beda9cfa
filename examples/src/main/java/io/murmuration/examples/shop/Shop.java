package io.murmuration.examples.shop;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import java.time.Duration;

/** The three types of entities, as one node reaches them. */
final class Shop {

    private static final int SLOTS = 30;

    private final Coordination coordination;
    private final Duration timeToPay;

    private final EntityType<Cart.Command> carts = EntityType.durable(
            "cart",
            Cart.Command.class,
            SLOTS,
            Cart.class,
            () -> Cart.EMPTY,
            (entity, cart, command) -> cart.handle(this, command));

    private final EntityType<Stock.Command> stocks = EntityType.durable(
            "stock",
            Stock.Command.class,
            SLOTS,
            Stock.class,
            () -> new Stock(0),
            (entity, stock, command) -> stock.handle(this, entity.id(), command));

    private final EntityType<Order.Command> orders = EntityType.durable(
            "order",
            Order.Command.class,
            SLOTS,
            Order.class,
            () -> Order.NONE,
            (entity, order, command) -> order.handle(this, entity.id(), command));

    private Shop(Coordination coordination, Duration timeToPay) {
        this.coordination = coordination;
        this.timeToPay = timeToPay;
    }

    /**
     * Stored messages are handled from the first call of {@code entities} on, so that comes last.
     */
    static Shop open(Coordination coordination, Duration timeToPay) {
        Shop shop = new Shop(coordination, timeToPay);
        coordination.entities(shop.carts);
        coordination.entities(shop.stocks);
        coordination.entities(shop.orders);
        return shop;
    }

    Duration timeToPay() {
        return timeToPay;
    }

    EntityRef<Cart.Command> cart(String customer) {
        return coordination.entities(carts).entity(customer);
    }

    EntityRef<Stock.Command> stock(String item) {
        return coordination.entities(stocks).entity(item);
    }

    EntityRef<Order.Command> order(String id) {
        return coordination.entities(orders).entity(id);
    }
}
