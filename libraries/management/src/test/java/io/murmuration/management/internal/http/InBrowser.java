package io.murmuration.management.internal.http;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.management.internal.http.ManagementApi.Settings;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** Opens pages of the web console in a real Chromium. */
abstract class InBrowser {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final File BROWSER = new File("/usr/bin/chromium");
    private static final File DRIVER = new File("/usr/bin/chromedriver");

    static ChromeDriver browser;

    @BeforeAll
    static void openBrowser() {
        assumeTrue(BROWSER.canExecute() && DRIVER.canExecute(), "Chromium is not installed");
        ChromeOptions options = new ChromeOptions();
        options.setBinary(BROWSER);
        options.setAcceptInsecureCerts(true);
        options.addArguments("--headless=new", "--no-sandbox", "--disable-gpu", "--window-size=1200,900");
        browser = new ChromeDriver(
                new ChromeDriverService.Builder().usingDriverExecutable(DRIVER).build(), options);
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.quit();
        }
    }

    static void open(String address) {
        browser.get("about:blank");
        browser.get(address);
    }

    static void await(String text) {
        Awaitility.await(text)
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> browser.findElement(By.tagName("body")).getText().contains(text));
    }

    /** Finds and reads an element in one step, since each refresh of the page may replace it. */
    static String textOf(String selector) {
        return (String) browser.executeScript("return document.querySelector(arguments[0]).innerText", selector);
    }

    static void follow(String link) {
        Awaitility.await(link).atMost(PATIENCE).ignoreExceptions().until(() -> {
            browser.findElement(By.linkText(link)).click();
            return true;
        });
    }

    static Settings anyPort() {
        return Settings.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false, List.of());
    }
}
