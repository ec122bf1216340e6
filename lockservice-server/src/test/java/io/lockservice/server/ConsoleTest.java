package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.StaticToken;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The console in a real browser, with a cell of three replicas that knows its callers. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleTest {
    /** Where the images of the pages are written, for a look after a change. */
    private static final Path IMAGES = Path.of("target/console");

    private static final String[] ADA = {"Authorization", "Bearer token-of-ada"};

    private static LocalReplicas cell;
    private static Browser browser;
    private static String billing;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        // The tag "long" would leave this out silently.
        if (System.getenv("LONG_TESTS") == null && System.getProperty("test") == null) {
            System.out.println(
                    "The tests of the console are skipped: they need Chromium, and LONG_TESTS=1 or -Dtest=ConsoleTest.");
            Assumptions.abort();
        }
        browser = new Browser(directory);
        Files.writeString(
                directory.resolve("tokens.txt"),
                StaticToken.of("ada", "token-of-ada").line());
        cell = new LocalReplicas(directory, 3, "security: {tokens: tokens.txt, operators: [ada]}\n");
        cell.start(1, 2, 3);
        cell.awaitReady(1, 2, 3);
        billing = session("billing", "app-1");
        fill();
        browser.show(1440, 800, "light");
        browser.open(cell.replica(1).url());
        browser.await("Who are you?");
        browser.check("the login");
        browser.type("Token", "wrong" + Browser.ENTER);
        browser.await("the token is not known here");
        browser.type("Token", "token-of-ada" + Browser.ENTER);
        browser.await("The cell is healthy");
        browser.await("Requests a second");
        browser.complaints();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (cell != null) {
            cell.close();
        }
    }

    private static JsonObject send(String method, String path, String body, String... headers) throws Exception {
        String[] all = new String[headers.length + ADA.length];
        System.arraycopy(ADA, 0, all, 0, ADA.length);
        System.arraycopy(headers, 0, all, ADA.length, headers.length);
        var reply = cell.send(1, method, path, body, all);
        assertTrue(reply.statusCode() < 300, reply.body());
        return reply.body().isEmpty() ? new JsonObject() : new JsonObject(reply.body());
    }

    private static String session(String client, String host) throws Exception {
        return send(
                        "POST",
                        "/v1/sessions",
                        "{\"client\":\"%s\",\"leaseMs\":600000,\"metadata\":{\"host\":\"%s\"}}".formatted(client, host))
                .getString("session");
    }

    private static void lock(String name, String session, String note) throws Exception {
        send(
                "PUT",
                "/v1/locks/ls/local/" + name,
                "{\"waitMs\":1,\"keepPlace\":true,\"note\":\"" + note + "\"}",
                "Lockservice-Session",
                session);
    }

    private static void fill() throws Exception {
        String reports = session("reports", "app-2");
        String nightly = session("nightly", "batch-1");
        lock("billing/leader", billing, "pid 4121");
        lock("billing/leader", reports, "");
        lock("billing/leader", nightly, "");
        lock("jobs/nightly", nightly, "step 3 of 5");
        lock("reports/leader", reports, "pid 977");
        String files = "/v1/files/ls/local/";
        send("PUT", files + "billing/config?parents=true", "{\"currency\":\"EUR\",\"workers\":[4,8],\"trial\":false}");
        send("PUT", files + "billing/motd", "The ledger closes at six.\n");
        send("PUT", files + "billing/key", "\u0000\u0001binary\u0002");
        send("PUT", files + "acl/billing-team?parents=true", "ada\n");
        send("PUT", "/v1/acls/ls/local/billing/config", "{\"write\":\"billing-team\"}");
        for (String instance : List.of("web/a", "web/b", "mail/a")) {
            send(
                    "PUT",
                    "/v1/services/" + instance,
                    "{\"address\":\"10.1.0.%d\",\"port\":8080,\"weight\":2,\"tags\":[\"blue\"],\"metadata\":{\"zone\":\"one\"}}"
                            .formatted(instance.hashCode() & 127),
                    "Lockservice-Session",
                    instance.endsWith("b") ? reports : billing);
        }
    }

    private static void go(String page, String text) {
        browser.run("location.hash = '#/" + page + "'");
        browser.await(text);
    }

    @Test
    @Order(1)
    void everyPageIsAccessibleAndFits() throws Exception {
        String[][] pages = {
            {"", "The cell is healthy", "overview"},
            {"replicas", "Make leader", "replicas"},
            {"names/ls/test/billing", "motd", "names"},
            {"names/ls/test/billing/config", "\"currency\": \"EUR\"", "file"},
            {"names/ls/test/billing/key", "62 69 6e 61 72 79", "binary"},
            {"locks", "step 3 of 5", "locks"},
            {"locks/ls/test/billing/leader", "Release by force", "lock"},
            {"sessions", "host=batch-1", "sessions"},
            {"sessions/" + billing, "It waits for no lock", "session"},
            {"services", "2 instances", "services"},
            {"events", "lock-acquired", "events"},
        };
        for (String[] page : pages) {
            browser.show(360, 800, "light");
            go(page[0], page[1]);
            browser.check(page[2] + " on a phone");
            browser.save(IMAGES.resolve(page[2] + "-phone.png"));
            browser.show(1440, 800, "light");
            browser.check(page[2]);
            browser.save(IMAGES.resolve(page[2] + "-light.png"));
            browser.show(1440, 800, "dark");
            browser.check(page[2] + " in the dark");
            browser.save(IMAGES.resolve(page[2] + "-dark.png"));
        }
        browser.show(1440, 800, "light");
        assertEquals(List.of(), browser.complaints());
    }

    @Test
    @Order(2)
    void theKeyboardSkipsTheLinksOfTheFrame() {
        String focused = "return document.activeElement.id";
        go("locks", "step 3 of 5");
        // A new page takes the focus a moment after it is shown.
        LocalReplicas.await("the page has the focus", () -> browser.run(focused).equals("main"));
        browser.run("document.querySelector('a').focus()");
        assertEquals("Skip to the page", browser.run("return document.activeElement.innerText"));
        browser.press(Browser.ENTER);
        assertEquals("main", browser.run(focused));
    }

    @Test
    @Order(3)
    void anOperatorReleasesALockByForce() throws Exception {
        go("locks/ls/test/jobs/nightly", "Release by force");
        browser.click("//button[text()='Release by force']");
        browser.type("Reason", "hängt seit drei Uhr");
        browser.check("the dialog");
        browser.save(IMAGES.resolve("release-light.png"));
        browser.click("//dialog//button[@type='submit']");
        browser.await("Released. It was held by nightly.");
        browser.await("Nobody holds this lock.");
        LocalReplicas.await(
                "the audit log has the reason", () -> audited().contains("\"reason\":\"hängt seit drei Uhr\""));
        // The file of the lock is deleted with it, and the browser mentions each reply that says so.
        assertEquals(
                List.of(),
                browser.complaints().stream()
                        .filter(line -> !line.contains("status of 404"))
                        .toList());
    }

    private static String audited() {
        try {
            return Files.readString(cell.data(1).resolve("audit/audit.0.log"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Test
    @Order(4)
    void itSaysWhoseASessionIsAndWhoHasARightWithoutAnAcl() {
        go("sessions/" + billing, "Principal");
        assertEquals("ada", browser.run("return document.querySelector('.facts dd').innerText"));
        go("names/ls/test/billing/config", "operators and its creator");
    }

    @Test
    @Order(5)
    void itSaysWhenTheCellIsGoneAndComesBackByItself() throws Exception {
        go("", "The cell is healthy");
        cell.stop(2, 3);
        browser.await("The cell has no leader.");
        browser.save(IMAGES.resolve("leaderless-light.png"));
        cell.start(2, 3);
        browser.await("The cell is healthy");
        cell.stop(1);
        browser.await("Replica 1 does not answer.");
        browser.check("the page without its replica");
        browser.save(IMAGES.resolve("away-light.png"));
        cell.start(1);
        browser.await("The cell is healthy");
    }

    @Test
    @Order(6)
    void anOperatorSeesTheWarningsOfTheCheck() throws Exception {
        send("PUT", "/v1/acls/ls/local/billing/motd", "{\"read\":\"billing-team,<b>sales\"}");
        cell.configure("security: {tokens: tokens.txt, operators: [ada], mode: open}\n");
        cell.stop(1);
        cell.start(1);
        cell.awaitReady(1);
        cell.send(1, "GET", "/v1/whoami", "", "User-Agent", "nightly/1.0");
        go("names/ls/test/billing/motd", "billing-team, <b>sales");
        go("", "nightly/1.0");
        browser.await("the ACL '<b>sales', which has no file");
        browser.await("Replica 1 has served callers without a proof");
        browser.check("the warnings");
        browser.save(IMAGES.resolve("warnings-light.png"));
        browser.show(360, 800, "dark");
        browser.check("the warnings on a phone");
        browser.save(IMAGES.resolve("warnings-phone.png"));
    }
}
