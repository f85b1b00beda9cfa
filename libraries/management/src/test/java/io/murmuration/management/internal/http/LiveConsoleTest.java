package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.exchange.SeenMembers.SeenMember;
import io.murmuration.management.internal.http.ManagementApi.Settings;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.Tags;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;

/** The web console follows nodes that join, fail and do not answer. */
@Tag("real-time")
@Tag("operation")
class LiveConsoleTest extends InBrowser {

    @Test
    void aMemberThatFailsAppearsWithoutAReload() throws IOException {
        StubNode node = new StubNode();
        node.view = StubNode.view(
                1, StubNode.member("alpha", MemberState.ALIVE), StubNode.member("beta", MemberState.ALIVE));
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            open("http://127.0.0.1:" + api.address().getPort() + "/");
            await("All is well: 2 members");
            Awaitility.await("the stream").atMost(PATIENCE).until(() -> node.listeners.size() > 1);

            node.publish(new MembershipEvent.MemberFailed(
                    2,
                    StubNode.member("beta", MemberState.DEAD),
                    new Evidence(List.of("alpha"), Duration.ofMillis(4_210), 6.1, 1)));

            await("beta has failed.");
            await("silent for 4.2 s, phi 6.1, observed by alpha");
            assertThat(browser.findElement(By.id("spoken")).getDomProperty("textContent"))
                    .as("for screen readers")
                    .contains("beta has failed.");
        }
    }

    @Test
    void aThousandMembersAreShownAndOneMayChange() throws IOException {
        StubNode node = new StubNode();
        Member[] members = new Member[1_000];
        for (int i = 0; i < members.length; i++) {
            members[i] = StubNode.member("node-" + i, MemberState.ALIVE);
        }
        node.view = StubNode.view(1, members);
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            open("http://127.0.0.1:" + api.address().getPort() + "/console#members");
            await("1000 of 1000 are alive");
            assertThat(browser.findElements(By.cssSelector("tbody tr"))).hasSize(1_000);
            WebElement row = browser.findElement(By.xpath("//tr[th='node-7']"));

            node.publish(new MembershipEvent.MemberFailed(
                    2,
                    StubNode.member("node-8", MemberState.DEAD),
                    new Evidence(List.of("alpha"), Duration.ofMillis(4_210), 6.1, 1)));

            await("999 of 1000 are alive");
            assertThat(row.getText()).as("the same row as before").contains("node-7");
        }
    }

    @Test
    void manyMembersAreAPictureOfZonesAndVersionsWhoseNamesStayText() throws IOException {
        StubNode node = new StubNode();
        Member[] members = new Member[252];
        for (int i = 0; i < members.length; i++) {
            MemberState state = i == 0 ? MemberState.DEAD : i < 250 ? MemberState.ALIVE : MemberState.LEFT;
            Member plain = StubNode.member("node-" + i, state);
            Tags tags = Tags.none().with("zone", "<u>" + i % 3).with("app-version", i < 50 ? "<u>2" : "1");
            members[i] = new Member(plain.id(), 1, state, plain.attributes().withTags(tags));
        }
        node.view = StubNode.view(1, members);
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            open("http://127.0.0.1:" + api.address().getPort() + "/console");
            await("Zone <u>0: 84 members");
            await("version <u>2: 50");
            assertThat(browser.findElements(By.cssSelector("li.dot"))).hasSize(249);
            assertThat(browser.findElement(By.className("tile")).getText()).contains("node-0", "dead");
            assertThat(browser.findElement(By.cssSelector("#advice code")).getText())
                    .isEqualTo("murmuration members --remove node-0");
            assertThat(browser.findElements(By.tagName("u"))).isEmpty();

            browser.findElement(By.cssSelector("nav a.warn")).click();
            await("249 of 250 are alive");
            await("2 members have gone for good");
        }
    }

    @Test
    void aLongTableHasPages() throws IOException {
        StubNode node = new StubNode();
        Member[] members = new Member[1_001];
        for (int i = 0; i < members.length; i++) {
            members[i] = StubNode.member("node-" + (1_000 + i), MemberState.ALIVE);
        }
        node.view = StubNode.view(1, members);
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            open("http://127.0.0.1:" + api.address().getPort() + "/console#members");
            await("Rows 1 to 1000 of 1,001");
            assertThat(browser.findElements(By.cssSelector("tbody tr"))).hasSize(1_000);

            browser.findElement(By.xpath("//button[.='Next rows']")).click();

            await("Rows 1001 to 1001 of 1,001");
            assertThat(browser.findElements(By.cssSelector("tbody tr")))
                    .extracting(WebElement::getText)
                    .singleElement()
                    .asString()
                    .startsWith("node-2000");
        }
    }

    @Test
    void whatHappenedBeforeThePageWasOpenedIsShownWithItsEvidence() throws IOException {
        StubNode node = new StubNode();
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            node.publish(new MembershipEvent.MemberFailed(
                    2,
                    StubNode.member("beta", MemberState.DEAD),
                    new Evidence(List.of("alpha"), Duration.ofMillis(4_210), 6.1, 1)));

            open("http://127.0.0.1:" + api.address().getPort() + "/console");

            await("silent for 4.2 s, phi 6.1, observed by alpha");
        }
    }

    @Test
    void nodesThatSeeTheMembersDifferentlyAreShown() throws IOException {
        StubNode node = new StubNode();
        StubStore views = new StubStore();
        views.groups.put("h:1", seeing(StubStore.view(1, "leader", 42, 42), "dead"));
        views.groups.put("h:2", seeing(StubStore.view(2, "follower", 40, 38), "alive"));
        node.store = Optional.of(views);
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            open("http://127.0.0.1:" + api.address().getPort() + "/console#members");

            await("The nodes differ about beta");
            assertThat(browser.findElements(By.xpath("//tr[th='As seen by']/th")))
                    .extracting(WebElement::getText)
                    .containsExactly("As seen by", "alpha", "beta");
        }
    }

    private static GroupStatus seeing(GroupStatus status, String stateOfBeta) {
        List<SeenMember> members = List.of(new SeenMember("beta", stateOfBeta), new SeenMember("alpha", "alive"));
        return status.with(GroupStatus.LogAccount.NONE, new SeenMembers(2, members));
    }

    @Test
    void aNodeThatHangsIsShownAndFollowedAgainLater() throws IOException {
        StubNode node = new StubNode();
        node.view = StubNode.view(1, StubNode.member("alpha", MemberState.ALIVE));
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            open("http://127.0.0.1:" + api.address().getPort() + "/console");
            await("All is well");

            node.answers = new CountDownLatch(1);
            await("This node does not answer.");

            node.answers.countDown();
            await("All is well");
        }
    }

    @Test
    void aPageThatIsHiddenDuringABreakHasOneStreamAfterwards() throws IOException {
        StubNode node = new StubNode();
        InetSocketAddress address;
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            address = api.address();
            open("http://127.0.0.1:" + address.getPort() + "/console");
            Awaitility.await("the stream").atMost(PATIENCE).until(() -> node.listeners.size() > 1);
        }
        await("This node does not answer.");
        node.listeners.clear();
        browser.executeScript("""
                let hidden = false;
                Object.defineProperty(document, 'hidden', {get: () => hidden});
                for (let i = 0; i < 10; i++) {
                  hidden = !hidden;
                  document.dispatchEvent(new Event('visibilitychange'));
                }
                """);

        try (ManagementApi again = ManagementApi.start(node, Settings.at(address, false, List.of()))) {
            assertThat(again.address()).isEqualTo(address);
            Awaitility.await("the stream").atMost(PATIENCE).until(() -> node.listeners.size() > 1);
            Awaitility.await("no other stream")
                    .during(Duration.ofSeconds(3))
                    .atMost(PATIENCE)
                    .until(() -> node.listeners.size() == 2);
        }
    }

    @Test
    void withoutAConsoleTheNodeSaysWhy() throws IOException {
        try (ManagementApi api = ManagementApi.start(new StubNode(), anyPort().with(ConsoleMode.OFF))) {
            open("http://127.0.0.1:" + api.address().getPort() + "/");
            await("murmuration.management.console = off");
        }
    }

    @Test
    void membersCanBeSearched() throws IOException {
        StubNode node = new StubNode();
        node.view = StubNode.view(
                1, StubNode.member("alpha", MemberState.ALIVE), StubNode.member("beta", MemberState.ALIVE));
        try (ManagementApi api = ManagementApi.start(node, anyPort())) {
            open("http://127.0.0.1:" + api.address().getPort() + "/console#members");
            await("2 of 2 are alive");

            browser.findElement(By.cssSelector("input[type=search]")).sendKeys("BET");

            await("1 found");
            assertThat(browser.findElements(By.cssSelector("tbody th")))
                    .extracting(WebElement::getText)
                    .containsExactly("beta");
        }
    }
}
