package io.lockservice.server.http.console;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.zip.CRC32C;

/**
 * One file of the console, in memory.
 *
 * @param type its media type, without the character set, which is always UTF-8
 * @param content must not be modified
 * @param tag its entity tag, which changes with the content
 */
record ConsoleFile(String type, Buffer content, String tag) {
    /** The files in the resource directory {@code console}. */
    static final List<String> NAMES = List.of(
            "index.html",
            "icon.svg",
            "style.css",
            "api.js",
            "app.js",
            "below.js",
            "changes.js",
            "chart.js",
            "content.js",
            "differences.js",
            "drafts.js",
            "drains.js",
            "editor.js",
            "events.js",
            "health.js",
            "history.js",
            "instance.js",
            "json.js",
            "keeping.js",
            "listing.js",
            "live.js",
            "locks.js",
            "names.js",
            "nodes.js",
            "overview.js",
            "parts.js",
            "quotas.js",
            "replicas.js",
            "rights.js",
            "rollback.js",
            "service.js",
            "services.js",
            "sessions.js",
            "statuses.js",
            "syntax.js",
            "table.js",
            "text.js",
            "user.js",
            "versions.js");

    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

    /** Reads all files. The keys are their paths in URLs. */
    static Map<String, ConsoleFile> all() {
        Map<String, ConsoleFile> files = new HashMap<>();
        try {
            for (String name : NAMES) {
                String path = name.equals("index.html") ? "/" : ConsoleResource.PATH + "/" + name;
                files.put(path, of(name, read("/console/" + name)));
            }
            // This file has Preact too.
            files.put(ConsoleResource.PATH + "/htm.js", of("htm.js", htm()));
            byte[] yaml = read("/console/js-yaml/js-yaml.mjs");
            files.put(ConsoleResource.PATH + "/yaml.js", of("yaml.js", yaml));
            files.put(ConsoleResource.PATH + "/jsdiff.js", of("jsdiff.js", read("/console/jsdiff/base.js")));
        } catch (IOException unreadable) {
            throw new UncheckedIOException("could not read the files of the console", unreadable);
        }
        return Map.copyOf(files);
    }

    /** It comes as a jar, so that its version is named in {@code pom.xml} only. */
    private static byte[] htm() throws IOException {
        Properties about = new Properties();
        try (InputStream in = open("/META-INF/maven/org.mvnpm/htm/pom.properties")) {
            about.load(in);
        }
        return read("/META-INF/resources/_static/htm/" + about.getProperty("version") + "/preact/standalone.module.js");
    }

    private static ConsoleFile of(String name, byte[] content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        return new ConsoleFile(
                String.valueOf(type),
                Buffer.buffer(content),
                '"' + HexFormat.of().toHexDigits(sum.getValue(), 8) + '"');
    }

    private static byte[] read(String resource) throws IOException {
        try (InputStream in = open(resource)) {
            return in.readAllBytes();
        }
    }

    private static InputStream open(String resource) throws IOException {
        InputStream in = ConsoleFile.class.getResourceAsStream(resource);
        if (in == null) {
            throw new IOException("the class path has no " + resource);
        }
        return in;
    }
}
