package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.check.Check;
import io.lockservice.process.Programs;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Chromium without a window, driven through its own WebDriver program (W3C WebDriver, "Endpoints"). It can reach this
 * machine only.
 */
final class Browser implements AutoCloseable {
    static final String ENTER = "\uE007";
    static final String DOWN = "\uE015";

    private static final String BACKSPACE = "\uE003";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)");

    /** The key under which the standard returns an element. */
    private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

    /** Returns the problems that axe finds, one a line. */
    private static final String CHECK = """
            const done = arguments[arguments.length - 1];
            axe.run(document, {resultTypes: ['violations']}).then(found => done(found.violations.flatMap(rule =>
                rule.nodes.map(node => `${rule.id}: ${node.html} ${node.failureSummary}`)).join('\\n')), done);
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process driver;
    private final String session;
    private final String axe;

    /** {@code directory} gets the log of the WebDriver program. */
    Browser(Path directory) throws IOException {
        Path chromium = Programs.require("chromium", "chromium");
        Path program = Programs.require("chromedriver", "chromium-driver");
        try (InputStream in = Check.present(Browser.class.getResourceAsStream("/axe.min.js"), "a library")) {
            axe = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        Path log = Files.createFile(directory.resolve("chromedriver.log"));
        driver = Programs.start(List.of(program.toString(), "--port=0"), log);
        LocalReplicas.await("the WebDriver program runs", () -> port(log).find());
        Matcher port = port(log);
        Check.that(port.find(), "it has said its port");
        String sessions = "http://127.0.0.1:" + port.group(1) + "/session";
        JsonArray arguments = new JsonArray()
                .add("--headless=new")
                .add("--no-sandbox")
                .add("--disable-dev-shm-usage")
                .add("--hide-scrollbars")
                .add("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        JsonObject wanted = new JsonObject()
                .put(
                        "goog:chromeOptions",
                        new JsonObject().put("binary", chromium.toString()).put("args", arguments))
                .put("goog:loggingPrefs", new JsonObject().put("browser", "ALL"));
        JsonObject opened = (JsonObject) post(
                sessions, new JsonObject().put("capabilities", new JsonObject().put("alwaysMatch", wanted)));
        session = sessions + "/" + opened.getString("sessionId");
    }

    private static Matcher port(Path log) {
        try {
            return PORT.matcher(Files.readString(log));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Object post(String url, JsonObject body) {
        return send(HttpRequest.newBuilder(URI.create(url)).POST(BodyPublishers.ofString(body.encode())));
    }

    /** Sends a command to the page, and returns its value. */
    private Object command(String path, JsonObject parameters) {
        return post(session + path, parameters);
    }

    private Object send(HttpRequest.Builder request) {
        try {
            var reply = http.send(request.timeout(PATIENCE).build(), BodyHandlers.ofString());
            Object value = new JsonObject(reply.body()).getValue("value");
            assertEquals(200, reply.statusCode(), () -> String.valueOf(value));
            return value;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException stopped) {
            throw new AssertionError(stopped);
        }
    }

    private void develop(String command, JsonObject parameters) {
        command("/goog/cdp/execute", new JsonObject().put("cmd", command).put("params", parameters));
    }

    void open(String url) {
        command("/url", new JsonObject().put("url", url));
    }

    void reload() {
        command("/refresh", new JsonObject());
    }

    /** Goes to the console's address {@code #/page}, and waits until it shows {@code text}. */
    void go(String page, String text) {
        run("location.hash = '#/" + page + "'");
        await(text);
    }

    /** Changes the size of the window. {@code scheme} is {@code light} or {@code dark}. */
    void show(int width, int height, String scheme) {
        develop(
                "Emulation.setDeviceMetricsOverride",
                new JsonObject()
                        .put("width", width)
                        .put("height", height)
                        .put("deviceScaleFactor", 1)
                        .put("mobile", width < 500));
        develop(
                "Emulation.setEmulatedMedia",
                new JsonObject()
                        .put(
                                "features",
                                new JsonArray()
                                        .add(feature("prefers-color-scheme", scheme))
                                        .add(feature("prefers-reduced-motion", "reduce"))));
    }

    void liveIn(ZoneId zone) {
        develop("Emulation.setTimezoneOverride", new JsonObject().put("timezoneId", zone.getId()));
    }

    private static JsonObject feature(String name, String value) {
        return new JsonObject().put("name", name).put("value", value);
    }

    /** Runs {@code script} in the page, and returns its result as text. */
    String run(String script) {
        return String.valueOf(command("/execute/sync", script(script)));
    }

    private static JsonObject script(String text) {
        return new JsonObject().put("script", text).put("args", new JsonArray());
    }

    /** Waits until the page shows {@code text}. */
    void await(String text) {
        String shown = "return document.body.innerText";
        try {
            LocalReplicas.await(
                    "the page shows '" + text + "'", () -> run(shown).contains(text));
        } catch (AssertionError late) {
            throw new AssertionError(run(shown), late);
        }
    }

    /** Waits until {@code expression} has this value in the page. */
    void awaitValue(String expression, String value) {
        try {
            LocalReplicas.await(
                    expression + " is " + value,
                    () -> run("return " + expression).equals(value));
        } catch (AssertionError late) {
            throw new AssertionError(run("return document.body.innerText"), late);
        }
    }

    /** Waits until the table begins with these rows. Each is the beginning of a row's text, with one space between cells. */
    void awaitRows(String... rows) {
        String script = "return [...document.querySelectorAll('tbody tr')]"
                + ".map(row => row.innerText.replace(/\\s+/g, ' ').trim()).join('\\n')";
        try {
            LocalReplicas.await("the table begins with " + List.of(rows), () -> {
                List<String> shown = run(script).lines().toList();
                return shown.size() >= rows.length
                        && IntStream.range(0, rows.length)
                                .allMatch(i -> shown.get(i).startsWith(rows[i]));
            });
        } catch (AssertionError late) {
            throw new AssertionError(run(script), late);
        }
    }

    /** Waits until a button with this text can be used, and clicks it. */
    void button(String text) {
        String xpath = "//button[not(@disabled)][.='" + text + "']";
        awaitValue("document.evaluate(\"" + xpath + "\", document).iterateNext() !== null", "true");
        click(xpath);
    }

    /** Answers the browser's own dialog with a question. */
    void answer(boolean yes) {
        command(yes ? "/alert/accept" : "/alert/dismiss", new JsonObject());
    }

    void click(String xpath) {
        command(element(xpath) + "/click", new JsonObject());
    }

    /** Types into the field with this label. */
    void type(String label, String text) {
        command(element("//label[contains(., '" + label + "')]//input") + "/value", new JsonObject().put("text", text));
    }

    /** Replaces the text in the field with this label at once, as pasting does. */
    void fill(String label, String text) {
        String field = element("//label[contains(., '" + label + "')]//*[self::input or self::textarea]");
        command(field + "/click", new JsonObject());
        run("document.activeElement.select()");
        if (text.isEmpty()) {
            press(BACKSPACE);
        } else {
            develop("Input.insertText", new JsonObject().put("text", text));
        }
    }

    private String element(String xpath) {
        JsonObject found = (JsonObject)
                command("/element", new JsonObject().put("using", "xpath").put("value", xpath));
        return "/element/" + found.getString(ELEMENT);
    }

    /** Presses keys one after the other. */
    void press(String... keys) {
        JsonArray strokes = new JsonArray();
        for (String key : keys) {
            strokes.add(new JsonObject().put("type", "keyDown").put("value", key));
            strokes.add(new JsonObject().put("type", "keyUp").put("value", key));
        }
        JsonObject keyboard =
                new JsonObject().put("type", "key").put("id", "keyboard").put("actions", strokes);
        command("/actions", new JsonObject().put("actions", new JsonArray().add(keyboard)));
    }

    /** Fails if the page breaks a rule for accessible pages, or is wider than the window. */
    void check(String what) {
        if (run("return typeof axe").equals("undefined")) {
            run(axe);
        }
        assertEquals("", command("/execute/async", script(CHECK)), what);
        assertEquals("true", run("return document.documentElement.scrollWidth <= innerWidth"), what + " fits");
    }

    /** Checks the page on a phone and in both themes, and saves a picture of each. */
    void checkAndSave(String name) throws IOException {
        show(360, 800, "light");
        check(name + " on a phone");
        save(ConsoleCell.IMAGES.resolve(name + "-phone.png"));
        for (String scheme : List.of("dark", "light")) {
            show(1440, 900, scheme);
            check(name + ", " + scheme);
            save(ConsoleCell.IMAGES.resolve(name + "-" + scheme + ".png"));
        }
    }

    /** What the browser has complained about since the last call, such as errors of scripts. */
    List<String> complaints() {
        JsonArray lines = (JsonArray) command("/se/log", new JsonObject().put("type", "browser"));
        return lines.stream()
                .map(JsonObject.class::cast)
                .map(line -> line.getString("level") + " " + line.getString("message"))
                .toList();
    }

    /** Saves a picture if the test was asked for by name. A picture is slow, and nobody looks at those of a whole build. */
    void save(Path image) throws IOException {
        if (System.getProperty("test") == null) {
            return;
        }
        Files.createDirectories(image.toAbsolutePath().getParent());
        Object png = send(HttpRequest.newBuilder(URI.create(session + "/screenshot")));
        Files.write(image, Base64.getDecoder().decode(String.valueOf(png)));
    }

    @Override
    public void close() {
        send(HttpRequest.newBuilder(URI.create(session)).DELETE());
        driver.destroy();
    }
}
