package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The files of the console. {@code ConsoleTest} uses it in a browser. */
final class ConsoleResourceTest extends ResourceTest {
    private static final Pattern IMPORT = Pattern.compile("(?:src|href|from) ?=?[\"'](?:console|\\.)/([a-z.]+)[\"']");

    @Test
    void thePageHasAllThatItLoads() {
        Set<String> seen = new TreeSet<>();
        Deque<String> next = new ArrayDeque<>(Set.of("/"));
        while (!next.isEmpty()) {
            String path = next.remove();
            Wire.Response file = server.get(path);
            assertEquals(200, file.status(), path);
            Matcher loads = IMPORT.matcher(file.body().toString());
            while (loads.find()) {
                if (seen.add(loads.group(1))) {
                    next.add("/console/" + loads.group(1));
                }
            }
        }
        assertTrue(
                seen.containsAll(Set.of("app.js", "hooks.js", "overview.js", "style.css", "yield.js")),
                seen.toString());
    }

    @Test
    void thePageLoadsNothingFromElsewhere() {
        Wire.Response page = server.get("/", "Accept: text/html,*/*;q=0.8");
        assertEquals("text/html; charset=utf-8", page.header("Content-Type"));
        String policy = String.valueOf(page.header("Content-Security-Policy"));
        assertTrue(policy.startsWith("default-src 'none'; script-src 'self'; "), policy);
    }

    @Test
    void aBrowserLoadsAFileAgainOnlyIfItHasChanged() {
        String tag = server.get("/console/style.css").header("ETag");
        assertEquals(
                304, server.get("/console/style.css", "If-None-Match: " + tag).status());
        assertEquals(
                200,
                server.get("/console/style.css", "If-None-Match: \"other\"").status());
        assertEquals(404, server.get("/console/../style.css").status());
    }
}
