package io.murmuration.examples.shop;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.Murmuration;
import io.murmuration.examples.Nodes;
import io.murmuration.examples.shop.Order.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Ann and Bob each order a book, and only Ann pays. Then all instances stop. New ones continue from
 * the last backup, where Bob's order expires and gives its book back.
 */
public final class ShopDay {

    private static final Duration TIME_TO_PAY = Duration.ofSeconds(10);

    private ShopDay() {}

    private static <M, R> R ask(EntityRef<M> entity, Function<ActorRef<R>, M> command) {
        return entity.ask(command, Nodes.PATIENCE).toCompletableFuture().join();
    }

    private static Shop open(Nodes nodes) throws InterruptedException {
        List<Shop> shops = new ArrayList<>();
        for (Murmuration node : nodes.startThree()) {
            shops.add(Shop.open(node.coordination(), TIME_TO_PAY));
        }
        return shops.get(0);
    }

    private static Status awaitOrder(Shop shop, String id, Status wanted) throws InterruptedException {
        while (true) {
            Status status = ask(shop.order(id), Order.Show::new);
            if (status.compareTo(wanted) >= 0) {
                return status;
            }
            Thread.sleep(100);
        }
    }

    private static void order(Shop shop, String customer) throws InterruptedException {
        ShopDay.<Cart.Command, Integer>ask(shop.cart(customer), replyTo -> new Cart.Add("book", replyTo));
        ShopDay.<Cart.Command, Integer>ask(shop.cart(customer), replyTo -> new Cart.CheckOut(customer + "-1", replyTo));
        System.out.println(customer + "'s order is " + awaitOrder(shop, customer + "-1", Status.RESERVED));
    }

    private static void play(Path arbiter) throws InterruptedException {
        try (Nodes nodes = Nodes.transientWith(arbiter)) {
            Shop shop = open(nodes);
            shop.stock("book").send(new Stock.Supply(5)).toCompletableFuture().join();
            order(shop, "ann");
            System.out.println("ann's order is " + ask(shop.order("ann-1"), Order.Pay::new));
            order(shop, "bob");
            System.out.println("free books: " + ask(shop.stock("book"), Stock.Count::new));
        }
        System.out.println("all instances have stopped");
        try (Nodes nodes = Nodes.transientWith(arbiter)) {
            Shop shop = open(nodes);
            System.out.println("ann's order is " + ask(shop.order("ann-1"), Order.Show::new));
            System.out.println("bob's order is " + awaitOrder(shop, "bob-1", Status.CANCELLED));
            int free = 0;
            while (free < 4) {
                free = ask(shop.stock("book"), Stock.Count::new);
            }
            System.out.println("free books: " + free);
        }
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Path arbiter = Files.createTempDirectory("shop");
        try {
            play(arbiter);
        } finally {
            try (Stream<Path> files = Files.walk(arbiter)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
