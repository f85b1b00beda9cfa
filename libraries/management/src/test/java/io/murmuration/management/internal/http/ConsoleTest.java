package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.management.Management;
import io.murmuration.security.PrivateFiles;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NoAlertPresentException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.logging.LogType;

/** The web console of a node with a store. */
@Tag("real-time")
@Tag("slow")
class ConsoleTest extends InBrowser {

    private static final String HOSTILE = "<img src=x onerror=\"document.title='run'\">";

    private static final String PASSWORD = "correct horse";

    @TempDir
    private static Path folder;

    private static ActorSystem<Void> service;
    private static String store;

    @BeforeAll
    static void start() {
        service = service("");
        store = "http://127.0.0.1:" + get(Management.get(service).start()).getPort();
        Kv kv = Coordination.get(service).kv();
        get(kv.put(HOSTILE, HOSTILE));
        get(kv.put("shop/price", "{\"euro\":1}"));
        get(kv.put("shop/price", "{\"euro\":2}"));
        for (int first = 0; first < 10_000; first += 100) {
            List<Op> puts = new ArrayList<>();
            for (int i = first; i < first + 100; i++) {
                puts.add(new Op.Put(Bytes.of("many/" + i), Bytes.of("value"), 0, false));
            }
            get(kv.commit(new Txn(List.of(), puts, List.of())));
        }
    }

    private static ActorSystem<Void> service(String more) {
        return ActorSystem.create(
                Behaviors.empty(),
                "service",
                ConfigFactory.parseString("""
                        murmuration.membership { name = alpha, bind.port = 0, profile = fast }
                        murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }
                        murmuration.management { bind.port = 0, run-dir = "%s" }
                        %s
                        """.formatted(folder, more)).withFallback(ConfigFactory.load()));
    }

    @AfterAll
    static void stop() {
        if (service != null) {
            service.terminate();
            service.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Test
    void namesAndValuesAreTextAndNotHtml() {
        open(store + "/console#keys");
        follow(HOSTILE);
        await("Revision 1, version 1");

        assertThat(textOf("pre")).isEqualTo(HOSTILE);
        assertThat(browser.findElements(By.tagName("img"))).isEmpty();
        assertThat(browser.getTitle()).isEqualTo("Keys \u2013 Murmuration");
    }

    @Test
    void entitiesAreShownAndTheirSlotsAreNoElections() {
        Entities<String> carts = Coordination.get(service)
                .entities(EntityType.of(HOSTILE, String.class, 16, entity -> Behaviors.ignore()));
        open(store + "/console#entities");
        await("all slots run");
        browser.findElement(By.cssSelector("input[type=search]")).sendKeys("<b>ann");
        await("The id <b>ann");

        assertThat(browser.findElement(By.tagName("main")).getText())
                .contains(HOSTILE + " entities 16", "alpha: 16", HOSTILE + " " + carts.slotOf("<b>ann") + " alpha");
        assertThat(browser.findElements(By.cssSelector("img, main b"))).isEmpty();

        showAllTabs();
        follow("Elections");
        await("_sharded/" + HOSTILE);
        assertThat(browser.findElement(By.tagName("main")).getText()).doesNotContain("_slot/");
    }

    @Test
    void theOverviewHasTheClusterItsChartsAndWhatHasHappened() {
        Coordination coordination = Coordination.get(service);
        open(store + "/console");
        await("alpha leads the store");
        Awaitility.await("a sample").atMost(PATIENCE).until(() -> {
            get(coordination.kv().put("overview", "yes"));
            return browser.findElement(By.className("charts")).getText().contains("writes of this node");
        });
        coordination.singleton(SingletonWorker.of("<i>billing", String.class, token -> Behaviors.ignore()));
        coordination.entities(EntityType.of("<i>cart", String.class, 4, entity -> Behaviors.ignore()));

        await("The worker <i>billing runs on alpha");
        await("4 slots of <i>cart started on alpha");
        assertThat(textOf(".tile.leader")).contains("alpha", "leader");
        assertThat(browser.findElements(By.cssSelector("figure canvas"))).hasSize(3);
        assertThat(browser.findElements(By.cssSelector("td i"))).isEmpty();
    }

    @Test
    void theTabsAreOneRowAndThoseOfUnusedPartsArePutAway() {
        open(store + "/console");
        await("All is well");
        Awaitility.await("the tabs")
                .atMost(PATIENCE)
                .until(() -> browser.findElements(By.linkText("Services")).isEmpty());
        assertThat(browser.findElement(By.linkText("Members")).getDomAttribute("data-count"))
                .isEqualTo("1");

        showAllTabs();

        assertThat(browser.findElements(By.cssSelector("nav a")))
                .allMatch(WebElement::isDisplayed)
                .extracting(tab -> tab.getLocation().getY())
                .containsOnly(browser.findElement(By.linkText("Services"))
                        .getLocation()
                        .getY());
    }

    private static void showAllTabs() {
        browser.executeScript("document.querySelector('nav button').click()");
    }

    @Test
    void keysHavePagesFoldersAndOlderRevisions() {
        open(store + "/console#keys");
        follow("many/");
        await("The first 0 folders and 200 keys");
        follow("Next keys");
        await("many/1179");

        open(store + "/console#keys");
        follow("shop/");
        follow("shop/price");
        await("{\"euro\":2}");
        follow("The version before");
        await("{\"euro\":1}");
        follow("json");
        await("\"euro\": 1");
    }

    /** The page replaces a row that changes, also between finding it and reading it. */
    private static void awaitRow(String name, String pattern) {
        Awaitility.await(name)
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(browser.findElement(By.xpath("//tr[th='" + name + "']"))
                                .getText())
                        .containsPattern("(?s)" + pattern));
    }

    @Test
    void jobsThatFailAndDeadItemsAreShown() throws Exception {
        Coordination coordination = Coordination.get(service);
        Queue mail = coordination.queue("mail").withDeliveries(1);
        get(mail.put("lost"));
        get(mail.poll(PATIENCE).orElseThrow().retryAfter(Duration.ZERO));
        Coordination.Leading report = coordination.every("report", Duration.ofMillis(100), run -> {});
        Coordination.Leading sweep = coordination.every("sweep", Duration.ofMillis(100), run -> {
            throw new IOException("disk full");
        });
        try {
            open(store + "/console#jobs");

            await("disk full");
            await("The job sweep fails.");
            awaitRow("sweep", "failed \\d+ times?, last: .*disk full");
            awaitRow("report", "finished");
            assertThat(browser.findElement(By.tagName("main")).getText())
                    .containsPattern("\\b1 queue\\b")
                    .containsPattern("\\d:\\d\\d:\\d\\d")
                    .doesNotContainPattern("\\d{4}-\\d\\d-\\d\\dT");
            follow("1");
            await("Dead items of mail");
        } finally {
            report.close();
            sweep.close();
            get(coordination.resetJob("report"));
            get(coordination.resetJob("sweep"));
        }
    }

    @Test
    void aCircleOfOwnersIsADeadlockAndTwoOwnersOfOneNodeAreNone() {
        Locks one = Coordination.get(service).locks();
        Locks other = Coordination.get(service).locks();
        Held left = get(one.lock("left").acquireAsync());
        Held right = get(other.lock("right").acquireAsync());
        CompletionStage<Held> first = other.lock("left").acquireAsync();
        open(store + "/console#locks");
        await("has waited for left");
        assertThat(browser.findElement(By.tagName("main")).getText()).doesNotContain("Deadlock");

        CompletionStage<Held> second = one.lock("right").acquireAsync();

        await("Deadlock: ");
        left.close();
        right.close();
        get(first).close();
        get(second).close();
    }

    @Test
    void aWaitInATreeNamesThePathOfTheHolder() {
        Held below =
                get(Coordination.get(service).locks().tree("shop/7").write().acquireAsync());
        CompletionStage<Held> above =
                Coordination.get(service).locks().tree("shop").read().acquireAsync();
        open(store + "/console#locks");
        await("holds at shop/7/");
        below.close();
        get(above).close();
    }

    @Test
    void manyDocumentsHavePages() {
        for (int first = 0; first < 240; first += 60) {
            get(Coordination.get(service)
                    .config()
                    .publish(IntStream.range(first, first + 60)
                            .mapToObj(number -> ConfigEdit.set("many/" + (100 + number), "value"))
                            .toArray(ConfigEdit[]::new)));
        }
        open(store + "/console#config");
        await("200 of 24");
        assertThat(browser.findElements(By.cssSelector("tbody tr"))).hasSize(200);
        follow("Next documents");
        await("many/339");
    }

    @Test
    void twoVersionsAreComparedByChoice() {
        for (String colour : List.of("red", "green", "blue")) {
            get(Coordination.get(service).config().publish("colour", colour));
        }
        open(store + "/console#config");
        follow("colour");
        await("3 versions are kept");
        browser.findElement(By.cssSelector("select[name=from] option:nth-child(1)"))
                .click();
        browser.findElement(By.cssSelector("select[name=to] option:nth-child(3)"))
                .click();
        browser.findElement(By.xpath("//button[.='Compare']")).click();
        await("red");

        assertThat(browser.findElements(By.tagName("pre")).get(1).getText())
                .contains("red", "blue")
                .doesNotContain("green");
        assertThat(browser.findElements(By.xpath("//button[.='Restore']")))
                .as("by default it only reads")
                .isEmpty();
    }

    @Test
    void aConsoleThatMayWriteChangesAKeyUnlessSomebodyElseHas() {
        ActorSystem<Void> writing = service("murmuration.management.console = write");
        try {
            String address =
                    "http://127.0.0.1:" + get(Management.get(writing).start()).getPort();
            Kv kv = Coordination.get(writing).kv();
            get(kv.put("colour", "red"));
            open(address + "/console#keys?key=colour");
            await("Can change the cluster.");
            type("dish");
            press("Save");
            Awaitility.await("the change")
                    .atMost(PATIENCE)
                    .until(() -> text(kv, "colour").equals("reddish"));

            get(kv.put("colour", "blue"));
            type("!");
            press("Save");
            Awaitility.await("the refusal").atMost(PATIENCE).ignoreExceptions().until(() -> {
                String text = browser.switchTo().alert().getText();
                browser.switchTo().alert().accept();
                return text.contains("has been changed");
            });
            assertThat(text(kv, "colour")).isEqualTo("blue");
        } finally {
            writing.terminate();
            writing.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void aValueAsJsonHasItsNumbersAndFieldsAsTheyAreStored() {
        String stored = "{\"id\":1234567890123456789, \"2\":[1.10,1e999,-0,{ }],\"id\":\"a\\\", [b\"}";
        get(Coordination.get(service).kv().put("exact", stored));
        open(store + "/console#keys?key=exact&form=json");
        await("\"id\"");

        assertThat(textOf("pre")).isEqualTo("""
                {
                  "id": 1234567890123456789,
                  "2": [
                    1.10,
                    1e999,
                    -0,
                    {}
                  ],
                  "id": "a\\", [b"
                }""");
    }

    @Test
    void saveKeepsTheBytesThatWereNotEditedOrRefuses() {
        ActorSystem<Void> writing = service("murmuration.management.console = write");
        try {
            Kv kv = Coordination.get(writing).kv();
            String stored = "\ufeffa\0\r\nb\r\n";
            get(kv.put("file", stored));
            open("http://127.0.0.1:" + get(Management.get(writing).start()).getPort() + "/console#keys?key=file");
            type(Keys.chord(Keys.CONTROL, Keys.END) + "c\n");
            press("Save");
            await("version 2");
            assertThat(text(kv, "file")).isEqualTo(stored + "c\r\n");

            for (Bytes value : List.of(Bytes.of("a\rb"), Bytes.of("a\r\nb\n"), Bytes.wrap(new byte[] {-1}))) {
                get(kv.commit(Txn.of(new Op.Put(Bytes.of("file"), value, 0, false))));
                press("Load the current value");
                await("cannot be edited here");
                assertThat(browser.findElement(By.xpath("//button[.='Save']")).isEnabled())
                        .isFalse();

                get(kv.put("file", "plain"));
                press("Load the current value");
                Awaitility.await("the editor")
                        .atMost(PATIENCE)
                        .until(browser.findElement(By.xpath("//button[.='Save']"))::isEnabled);
            }
        } finally {
            writing.terminate();
            writing.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void whoIsLoggedInIsShownUntilTheLoginEnds(@TempDir Path own) throws IOException {
        Instant now = Instant.now();
        Path keys = own.resolve("alpha.keys");
        PrivateFiles.create(keys);
        Files.writeString(keys, Authority.create("shop", now).node("alpha", "", Duration.ofDays(1), now));
        ActorSystem<Void> secured = service("murmuration.security.keys = \"" + keys + "\"");
        try {
            int port = get(Management.get(secured).start()).getPort();
            UserAdmin users = Coordination.get(secured).users();
            get(users.setPassword("ann", PASSWORD.toCharArray()));
            open("https://localhost:" + port + "/console");
            logIn();
            browser.findElement(By.xpath("//button[.='Log out']")).click();
            awaitUser("");
            assertThat(get(users.users()).get(0).tokens()).isEmpty();

            logIn();
            browser.executeScript("sessionStorage.setItem('murmuration.token', 'ended')");
            follow("Members");
            awaitUser("");
        } finally {
            secured.terminate();
            secured.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static void logIn() {
        Awaitility.await("the form").atMost(PATIENCE).ignoreExceptions().until(() -> {
            browser.findElement(By.name("name")).sendKeys("ann");
            return true;
        });
        browser.findElement(By.name("password")).sendKeys(PASSWORD, Keys.ENTER);
        awaitUser("ann Log out");
    }

    private static void awaitUser(String shown) {
        Awaitility.await("the user")
                .atMost(PATIENCE)
                .until(() -> browser.findElement(By.id("user")).getText().equals(shown));
    }

    private static String text(Kv kv, String key) {
        return get(kv.get(key)).orElseThrow().value().utf8();
    }

    private static void type(String text) {
        Awaitility.await("the field")
                .atMost(PATIENCE)
                .until(() -> !browser.findElements(By.tagName("textarea")).isEmpty());
        browser.findElement(By.tagName("textarea")).sendKeys(Keys.END, text);
    }

    /** A click goes to a place, from which a new value above the editor may move the button. */
    private static void press(String text) {
        WebElement button = browser.findElement(By.xpath("//button[.='" + text + "']"));
        assertThat(button.isDisplayed() && button.isEnabled()).as(text).isTrue();
        browser.executeScript("const button = arguments[0]; setTimeout(() => button.click())", button);
        Awaitility.await("the question")
                .atMost(PATIENCE)
                .ignoreException(NoAlertPresentException.class)
                .untilAsserted(() -> browser.switchTo().alert().accept());
    }

    @Test
    void aProxyMayShowItBelowAPathOfItsOwn() throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.setExecutor(Executors.newCachedThreadPool());
        proxy.createContext("/shop/", ConsoleTest::pass);
        proxy.start();
        try {
            open("http://localhost:" + proxy.getAddress().getPort() + "/shop/");
            await("All is well");
            follow("Keys");
            follow("shop/");
            await("shop/price");
        } finally {
            proxy.stop(0);
        }
    }

    /** Passes a GET request on to the service, without the path of the proxy. */
    private static void pass(HttpExchange exchange) throws IOException {
        String rest = exchange.getRequestURI().toString().substring("/shop".length());
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(store + rest).toURL().openConnection();
        connection.setInstanceFollowRedirects(false);
        try (exchange;
                InputStream answer = connection.getInputStream()) {
            for (String header : List.of("Content-Type", "Location")) {
                String value = connection.getHeaderField(header);
                if (value != null) {
                    exchange.getResponseHeaders().set(header, value);
                }
            }
            exchange.sendResponseHeaders(connection.getResponseCode(), 0);
            answer.transferTo(exchange.getResponseBody());
        }
    }

    @Test
    void anyKeyCanBeOpened() {
        Kv kv = Coordination.get(service).kv();
        List<String> keys = List.of("odd#1@2", "odd%2Fpart", "odd//empty", "odd ?a=b&c+d", "odd\\\"'");
        keys.forEach(key -> get(kv.put(key, "value of " + key)));
        for (String key : keys) {
            open(store + "/console#keys?prefix=" + (key.contains("/") ? "odd//" : "odd"));
            follow(key);
            await("value of " + key);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"light", "dark"})
    void everyViewOpensAndIsAccessible(String scheme) throws IOException {
        browser.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
        browser.manage().logs().get(LogType.BROWSER);
        open(store + "/console");
        await("All is well");
        showAllTabs();
        List<String> views = browser.findElements(By.cssSelector("nav a")).stream()
                .map(WebElement::getText)
                .toList();
        assertThat(views).hasSizeGreaterThan(5);
        for (String view : views) {
            follow(view);
            await(view);
            Awaitility.await("the answer to " + view)
                    .atMost(PATIENCE)
                    .until(() -> !browser.findElements(By.cssSelector("caption:not(:empty)"))
                            .isEmpty());
            assertThat(browser.findElements(By.cssSelector("main p.bad")))
                    .as(view)
                    .isEmpty();
            assertThat(faults()).as("%s, %s", view, scheme).isEmpty();
        }
        assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                .filteredOn(entry -> entry.getLevel().intValue() >= Level.SEVERE.intValue())
                .isEmpty();
    }

    /** Returns what axe-core finds on the page. */
    private static List<?> faults() throws IOException {
        try (InputStream script = ConsoleTest.class.getResourceAsStream("/axe.min.js")) {
            browser.executeScript(new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        return (List<?>) browser.executeAsyncScript("""
                const done = arguments[arguments.length - 1];
                axe.run().then((result) => done(result.violations.map((each) =>
                  `${each.id}: ${each.nodes.map((node) => node.html).join(' ')}`)));
                """);
    }

    @Test
    void theKeyboardReachesTheContent() {
        open(store + "/console");
        await("All is well");
        browser.findElement(By.tagName("body")).sendKeys(Keys.TAB);
        assertThat(browser.switchTo().activeElement().getText()).isEqualTo("Skip to the content");
        browser.switchTo().activeElement().sendKeys(Keys.ENTER);
        assertThat(browser.switchTo().activeElement().getTagName()).isEqualTo("main");
    }

    @Test
    void keysOfMurmurationItselfAreHiddenUntilAskedFor() {
        get(Coordination.get(service).counter("visits").increment());
        open(store + "/console#keys");
        await("shop/");
        assertThat(browser.findElements(By.linkText("/"))).isEmpty();

        follow("Show the keys of Murmuration itself");
        follow("/");

        await("/_counters/");
    }
}
