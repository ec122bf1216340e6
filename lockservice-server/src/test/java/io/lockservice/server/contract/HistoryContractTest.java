package io.lockservice.server.contract;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.channel.ChannelClient;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The versions of files, and their rollback. The cell's limits for requests are smaller than the transactions of a rollback. */
@ContractTest.OwnCell
final class HistoryContractTest extends ContractTest {
    private static final int MAX_BODY_BYTES = 256 << 10;
    private static final int MAX_CONTENT_BYTES = 256 << 10;
    private static final String GONE = "410 version-gone";

    @BeforeAll
    static void startOwnCell(@TempDir Path data) throws Exception {
        Settings small = Settings.DEFAULT
                .with(Setting.HTTP_MAX_BODY_BYTES, MAX_BODY_BYTES)
                .with(Setting.CALLS_MAX_PARTS, 128);
        startWith(data, small);
    }

    private static String history(String component) {
        return "/v1/history/ls/local/" + component;
    }

    private static String rule(String component) {
        return "/v1/history-rules/ls/local/" + component;
    }

    private static long written(String component, String content) {
        return write(component, content).getLong("modifiedRevision");
    }

    /** A new directory whose files keep so many versions. */
    private static String keeping(int versions) {
        String directory = unique("kept");
        assertEquals(201, send("PUT", node(directory), "").status());
        assertEquals(
                200,
                send("PUT", rule(directory), "{\"versions\":" + versions + "}").status());
        return directory;
    }

    private static long now() {
        return get("/v1/cell").revision();
    }

    private static JsonObject to(long revision) {
        return JsonObject.of("revision", revision);
    }

    private static Answer rollBack(String component, JsonObject body, String... headers) {
        return send("POST", "/v1/rollback/ls/local/" + component, body.encode(), headers);
    }

    /** Each change with the last component of its name. */
    private static List<String> listed(Answer answer, String list, String field) {
        assertEquals(200, answer.status(), answer.text());
        return answer.list(list).stream()
                .map(each ->
                        each.getString(field) + " " + each.getString("name").replaceFirst(".*/", ""))
                .toList();
    }

    private static List<String> changes(Answer rollback) {
        return listed(rollback, "changes", "action");
    }

    private static void writeMany(String prefix, int count, String content) {
        for (int from = 0; from < count; from += 100) {
            JsonArray then = new JsonArray();
            for (int i = from; i < Math.min(count, from + 100); i++) {
                then.add(JsonObject.of("op", "write", "name", printed(prefix + i), "content", content));
            }
            Answer done = send("POST", "/v1/txn", JsonObject.of("then", then).encode());
            assertEquals(200, done.status(), done.text());
        }
    }

    @Test
    void settingsKeepTheirVersionsAndEachCanBeRead() {
        String file = "config/" + unique("app");
        JsonObject first = write(file, "one");
        long revision = first.getLong("modifiedRevision");
        long second = written(file, "second");
        Answer all = get(history(file));
        assertEquals(
                JsonObject.of("name", printed("config"), "versions", 20, "keepMs", 0),
                all.json().getJsonObject("rule"));
        assertEquals(List.of("written", "created"), all.texts("versions", "change"));
        assertEquals(
                JsonObject.of("name", printed(file), "change", "created", "kind", "file", "revision", revision)
                        .put("time", first.getString("modifiedAt"))
                        .put("principal", "anonymous")
                        .put("length", 3)
                        .put("checksum", first.getString("checksum"))
                        .put("current", false)
                        .put("hasPrevious", true),
                all.list("versions").get(1));

        Answer old = get(file(file) + "?revision=" + (second - 1));
        assertEquals(
                List.of("one", Long.toString(revision), first.getString("modifiedAt"), ""),
                List.of(
                        old.text(),
                        old.header("Lockservice-Version-Revision"),
                        old.header("Lockservice-Version-Time"),
                        old.header("ETag")));
        assertEquals(
                "404 no-such-node",
                get(file(file) + "?revision=" + (revision - 1)).outcome());
        assertEquals(
                "400 bad-request revision",
                get(file(file) + "?revision=" + (second + 1_000)).outcome());
        assertEquals(
                "409 not-a-file", get(file("config") + "?revision=" + second).outcome());
        assertEquals("404 no-such-node", get(history(unique("never"))).outcome());
        untilAllHaveApplied();
        assertEquals(all.text(), get(history(file) + "?consistency=stale").text());
    }

    /** People do not encode the plus of a zone. */
    @Test
    void aTimeCanHaveAnyZone() {
        String file = "config/" + unique("timed");
        OffsetDateTime then = OffsetDateTime.parse(write(file, "one").getString("modifiedAt"));
        until(
                "the clock goes on",
                () -> !OffsetDateTime.parse(write(unique("tick"), "").getString("modifiedAt"))
                        .equals(then));
        write(file, "two");
        String time = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(then.withOffsetSameInstant(ZoneOffset.ofHours(2)));
        for (String each :
                List.of(time, time.replace("+", "%2B"), time.replace("T", "%20"), time.replace("+02:00", "+0200"))) {
            assertEquals("one", get(file(file) + "?time=" + each).text(), each);
        }
        assertEquals(200, rollBack(file, JsonObject.of("time", time)).status());
        assertEquals("one", get(file(file)).text());
    }

    @Test
    void aDirectoryListsItsChangesInPagesAndItsDeletedFiles() {
        String directory = keeping(5);
        write(directory + "/a", "1");
        write(directory + "/b", "1");
        write(directory + "/a", "2");
        send("DELETE", node(directory + "/b"), "");
        List<String> found = new ArrayList<>();
        for (String next = ""; next != null; ) {
            Answer page = get(history(directory) + "?limit=3&after=" + next);
            found.addAll(listed(page, "versions", "change"));
            next = page.json().getString("next");
        }
        assertEquals(List.of("deleted b", "written a", "created b", "created a"), found);
        assertEquals(List.of("deleted b"), listed(get(history(directory) + "?deleted=true"), "versions", "change"));
    }

    @Test
    void rulesAreSetListedAndRemoved() {
        String file = unique("plain");
        long first = written(file, "1");
        write(file, "2");
        assertNull(get(history(file)).json().getValue("rule"));
        assertEquals(GONE, get(file(file) + "?revision=" + first).outcome());

        JsonObject rule = JsonObject.of("name", printed(file), "versions", 2, "keepMs", 3_600_000);
        assertEquals(
                rule,
                send("PUT", rule(file), "{\"versions\":2,\"keepMs\":3600000}").json());
        assertTrue(get("/v1/history-rules").list("rules").contains(rule));
        assertEquals(
                "2", get(file(file) + "?revision=" + (written(file, "3") - 1)).text());

        assertEquals(204, send("DELETE", rule(file), "").status());
        assertFalse(get("/v1/history-rules").list("rules").contains(rule));
        assertEquals("404 not-found", send("DELETE", rule(file), "").outcome());
        assertEquals(
                "404 no-such-node",
                send("PUT", rule(unique("never")), "{\"versions\":1}").outcome());
        assertEquals(
                "400 bad-request name",
                send("PUT", rule("services"), "{\"versions\":1}").outcome());
    }

    @Test
    void anErasedVersionIsGoneForReadsAndRollbacks() {
        String directory = keeping(5);
        String file = directory + "/password";
        long secret = written(file, "secret");
        write(file, "");
        assertEquals("409 not-a-file", send("DELETE", history(directory), "").outcome());
        assertEquals(
                "404 no-such-node",
                send("DELETE", history(directory + "/typo"), "").outcome());
        assertEquals(204, send("DELETE", history(file), "").status());
        assertEquals(GONE, get(file(file) + "?revision=" + secret).outcome());
        for (Answer refused : List.of(
                rollBack(directory, to(secret).put("dryRun", true)),
                rollBack(directory, to(secret)),
                rollBack(directory, to(secret), "Idempotency-Key: " + unique("key")))) {
            assertEquals(GONE, refused.outcome());
            assertTrue(refused.json().getString("detail").contains(printed(file)), refused.text());
        }
    }

    @Test
    void aBadImportIsUndoneInOneRevisionThatWatchersSeeAndThatCanBeUndone() {
        String directory = keeping(5);
        long changed = written(directory + "/changed", "good");
        long good = written(directory + "/deleted", "good");
        write(directory + "/changed", "bad");
        write(directory + "/created", "bad");
        write(directory + "/locked", "bad");
        granted(directory + "/locked", open(), "{}");
        send("DELETE", node(directory + "/deleted"), "");
        List<String> expected = List.of("delete created", "update changed", "create deleted", "keep locked");

        Answer dry = rollBack(directory, to(good).put("dryRun", true));
        long bad = dry.json().getLong("revision");
        assertEquals(expected, changes(dry));
        assertEquals(changed, dry.list("changes").get(1).getLong("revision"));
        assertEquals(
                List.of(3, 1),
                List.of(dry.json().getInteger("count"), dry.json().getInteger("transactions")));
        assertEquals("bad", get(file(directory + "/changed")).text());

        Answer done = rollBack(directory, to(good).put("unchangedSince", bad));
        assertEquals(expected, changes(done));
        assertEquals(3, done.json().getInteger("count"));
        assertNull(done.json().getValue("next"));
        assertEquals("good", get(file(directory + "/deleted")).text());
        Answer events = get("/v1/events?waitMs=20000&name=" + printed(directory) + "&since=" + bad);
        assertEquals(
                List.of("node-deleted created", "content-changed changed", "node-created deleted"),
                listed(events, "events", "type"));
        events.list("events").forEach(each -> assertEquals(done.json().getLong("revision"), each.getLong("revision")));

        Answer again = rollBack(directory, to(good));
        assertEquals(List.of("keep locked"), changes(again));
        assertEquals(0, again.json().getInteger("transactions"));
        assertEquals(
                List.of("delete deleted", "update changed", "create created"), changes(rollBack(directory, to(bad))));
    }

    @Test
    void aChangeAfterTheDryRunIsNotUndone() {
        String file = keeping(5) + "/file";
        long good = written(file, "good");
        long seen = written(file, "bad");
        write(file, "mended");
        Answer refused = rollBack(file, to(good).put("unchangedSince", seen));
        assertEquals("412 generation-mismatch", refused.outcome());
        assertTrue(refused.json().getString("detail").contains(printed(file)), refused.text());
        assertEquals("mended", get(file(file)).text());
    }

    /** With one version, the rollback pushes out what it brings back, so the plan of the retry is refused. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aRetryGetsTheFirstResultAndWritesNothing(int versions) {
        String file = keeping(versions) + "/file";
        long good = written(file, "good");
        write(file, "bad");
        String key = "Idempotency-Key: " + unique("key");
        Answer first = rollBack(file, to(good), key);
        assertEquals(List.of("update file"), changes(first));
        assertEquals(first.text(), rollBack(file, to(good), key).text());
        write(file, "newer");
        assertEquals(first.text(), rollBack(file, to(good), key).text());
        assertEquals("newer", get(file(file)).text());
        assertEquals(
                "422 idempotency-mismatch", rollBack(file, to(good + 1), key).outcome());
    }

    /** Every part is sent twice, with another write between. Of three parts of one size, a retry's plan looks like the last. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aRollbackInPartsIsCompleteAlthoughEachPartIsRetried(int versions) {
        String directory = keeping(versions);
        long empty = now();
        writeMany(directory + "/", 1_500, "bad");
        JsonObject dry = rollBack(directory, to(empty).put("dryRun", true)).json();
        assertEquals(
                List.of(1_000, 1_500, 3),
                List.of(dry.getJsonArray("changes").size(), dry.getInteger("count"), dry.getInteger("transactions")));
        assertEquals("409 cannot-roll-back", rollBack(directory, to(empty)).outcome());
        assertEquals(1_500, stat(directory).getInteger("childCount"));

        List<Integer> counts = new ArrayList<>();
        JsonObject body = to(empty).put("inParts", true);
        do {
            String key = "Idempotency-Key: " + unique("key");
            Answer first = rollBack(directory, body, key);
            write(unique("between"), "");
            Answer retried = rollBack(directory, body, key);
            assertEquals(changes(first), changes(retried));
            assertEquals(first.json().getLong("revision"), retried.json().getLong("revision"));
            counts.add(retried.json().getInteger("count"));
            body.put("after", retried.json().getString("next"));
        } while (body.getValue("after") != null && counts.size() < 10);
        assertEquals(List.of(500, 500, 500), counts);
        assertEquals(0, stat(directory).getInteger("childCount"));
    }

    @Test
    void largeFilesGoBackInPartsThatUndoNoLaterChange() {
        String directory = keeping(1);
        String large = "x".repeat(MAX_CONTENT_BYTES);
        List<String> files = List.of("a", "b", "c", "d", "e");
        files.forEach(each -> write(directory + "/" + each, large));
        long good = now();
        files.forEach(each -> write(directory + "/" + each, "bad"));
        JsonObject body = to(good).put("inParts", true);
        Answer first = rollBack(directory, body);
        assertEquals(List.of("update a", "update b", "update c"), changes(first));
        assertNotNull(first.json().getString("next"));

        assertEquals(200, send("PUT", rule(directory), "{\"versions\":5}").status());
        write(directory + "/e", "mended");
        body.put("after", first.json().getString("next"));
        assertEquals("412 generation-mismatch", rollBack(directory, body).outcome());
        assertEquals(large, get(file(directory + "/a")).text());
        assertEquals("mended", get(file(directory + "/e")).text());
    }

    @Test
    void aTransactionOfTheLargestSizeIsDoneAtAFollower() {
        String directory = keeping(1);
        String prefix = directory + ("/" + "n".repeat(240)).repeat(4);
        write(prefix + "first", "");
        long empty = now();
        writeMany(prefix, 500, "x".repeat(1_000));
        int follower = get("/v1/cell").json().getInteger("leader") % REPLICAS + 1;
        try (ChannelClient channel = new ChannelClient(cell.urls().get(follower - 1))) {
            long revision = empty;
            for (String action : List.of("delete", "create")) {
                ChannelClient.Reply done = channel.send(
                        "POST",
                        "/v1/rollback/ls/local/" + directory,
                        to(revision).encode(),
                        "Lockservice-Timeout-Ms: 30000",
                        "Idempotency-Key: " + unique("key"));
                assertEquals(200, done.status(), done.text());
                assertEquals(500, done.json().getInteger("count"));
                assertEquals(
                        action,
                        done.json().getJsonArray("changes").getJsonObject(499).getString("action"));
                revision = done.json().getLong("revision") - 1;
            }
        }
    }

    @Test
    void aChannelCarriesTheSame() {
        String file = "config/" + unique("channel");
        long first = written(file, "one");
        write(file, "two");
        try (ChannelClient channel = new ChannelClient(cell.urls().get(0))) {
            assertEquals(get(history(file)).text(), channel.get(history(file)).text());
            ChannelClient.Reply old = channel.get(file(file) + "?revision=" + first);
            assertEquals("one", old.text());
            assertEquals(Long.toString(first), old.headers().getString("Lockservice-Version-Revision"));
            assertEquals(
                    200, channel.send("PUT", rule(file), "{\"versions\":3}").status());
            assertTrue(channel.get("/v1/history-rules").text().contains(printed(file)));
            assertEquals(204, channel.send("DELETE", rule(file), null).status());
            assertEquals(204, channel.send("DELETE", history(file), null).status());
            assertEquals(
                    GONE,
                    channel.send(
                                    "POST",
                                    "/v1/rollback/ls/local/" + file,
                                    to(first).encode())
                            .outcome());
        }
    }

    @Test
    void quotasAndMetricsShowTheHistory() {
        String file = keeping(1) + "/large";
        write(file, "x".repeat(100_000));
        write(file, "");
        untilAllHaveApplied();
        JsonObject quota = get("/v1/quotas").list("quotas").stream()
                .filter(each -> each.getString("quota").equals("historyBytes"))
                .findFirst()
                .orElseThrow();
        assertTrue(quota.getLong("used") > 100_000 && quota.getLong("used") < quota.getLong("limit"), quota::encode);
        assertTrue(metric("lockservice_history_heap_bytes") > 100_000);
        assertTrue(metric("lockservice_history_versions") >= 1);
    }

    private static double metric(String name) {
        return get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
