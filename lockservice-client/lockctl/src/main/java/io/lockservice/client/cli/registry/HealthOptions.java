package io.lockservice.client.cli.registry;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.text.FileFailure;
import io.lockservice.text.SavedText;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a health check, which either {@code lockctl} runs ({@code --health-url}) or the cell ({@code --check}). */
final class HealthOptions {
    private static final Pattern CHECK = Pattern.compile("(?i)(tcp)|(https?):(/(?!/).*)|(grpcs?)(?::(?!//)(.*))?");
    private static final Pattern HEADER = Pattern.compile("([-!#$%&'*+.^_`|~0-9A-Za-z]+):([ -~\\t]*)");
    private static final int MAX_FILE_BYTES = 65_536;

    /** One more than the cell's default, but released. */
    private static final int URL_FAILURES = 3;

    @Option(
            names = "--health-url",
            paramLabel = "URL",
            description = "the instance is up only while GET of this URL returns a status from 200 to 299, or"
                    + " tcp://HOST:PORT accepts a connection; https also trusts --authority")
    private @Nullable String url;

    @Option(
            names = "--check",
            paramLabel = "CHECK",
            description =
                    "instead of COMMAND: the cell checks the instance with http:PATH, https:PATH, tcp, grpc[:SERVICE] or"
                            + " grpcs[:SERVICE]")
    private @Nullable String check;

    @Option(names = "--check-port", paramLabel = "PORT", description = "the port that the cell checks; default --port")
    private @Nullable Integer port;

    @Option(
            names = "--remove-after",
            paramLabel = "SECONDS",
            description = "with --check: the cell deletes the instance if it fails for this long; default 1d")
    private @Nullable Double removeSeconds;

    @Option(
            names = "--health-header",
            paramLabel = "HEADER",
            description = "a header for the check, as in `'Host: shop.example'`; may be repeated")
    private List<String> headers = List.of();

    @Option(
            names = "--health-header-file",
            paramLabel = "FILE",
            description = "more headers, one on each line; use it for secrets, which ps would show")
    private @Nullable Path headerFile;

    @Option(
            names = "--health-interval",
            paramLabel = "SECONDS",
            description = "the interval between the starts of two checks; default 5")
    private double intervalSeconds = 5;

    @Option(
            names = "--health-timeout",
            paramLabel = "SECONDS",
            description = "the timeout of one check; default 2 with --check, otherwise the interval")
    private @Nullable Double timeoutSeconds;

    @Option(
            names = "--health-passes",
            paramLabel = "N",
            description = "the instance is up after this number of consecutive passes; default 1")
    private int passes = 1;

    @Option(
            names = "--health-failures",
            paramLabel = "N",
            description =
                    "the instance is down after this number of consecutive failures; default 2 with --check, otherwise 3")
    private @Nullable Integer failures;

    @Nullable
    String url() {
        return url;
    }

    /** Whether the cell is to run the check. Throws a usage error if the options do not fit together. */
    boolean isByCell(boolean hasCommand) {
        if (check == null && !hasCommand) {
            throw CommandFailure.usage(
                    "give a COMMAND to run after --, or let the cell check the instance with --check");
        } else if (check != null && (hasCommand || url != null)) {
            throw CommandFailure.usage(
                    "--check takes no COMMAND and no --health-url; check a COMMAND with --health-url");
        } else if (check == null && (port != null || removeSeconds != null)) {
            throw CommandFailure.usage("--check-port and --remove-after need --check");
        }
        return check != null;
    }

    /** The field {@code check} of a registration. The cell knows the defaults and limits. */
    JsonObject forCell() {
        Matcher kind = CHECK.matcher(String.valueOf(check).strip());
        if (!kind.matches()) {
            throw CommandFailure.usage("--check needs http:/PATH, https:/PATH, tcp, grpc or grpcs:SERVICE, not '"
                    + check + "'; the cell connects to --address");
        }
        JsonObject json = new JsonObject().put("intervalMs", intervalMs()).put("passes", passes());
        if (kind.group(1) != null) {
            json.put("tcp", true);
        } else if (kind.group(2) != null) {
            json.put(kind.group(2).toLowerCase(Locale.ROOT), kind.group(3));
        } else {
            json.put(kind.group(4).toLowerCase(Locale.ROOT), kind.group(5) == null ? "" : kind.group(5));
        }
        if (port != null) {
            json.put("port", port);
        }
        if (timeoutSeconds != null) {
            json.put("timeoutMs", timeoutMs());
        }
        if (failures != null) {
            json.put("failures", failures());
        }
        if (removeSeconds != null) {
            json.put("removeAfterMs", Durations.ms("--remove-after", removeSeconds, 1, 365 * 86_400));
        }
        Map<String, Object> all = new TreeMap<>(headers());
        return all.isEmpty() ? json : json.put("headers", new JsonObject(all));
    }

    long intervalMs() {
        return Durations.ms("--health-interval", intervalSeconds, 0.1, 3_600);
    }

    long timeoutMs() {
        return timeoutSeconds == null ? intervalMs() : Durations.ms("--health-timeout", timeoutSeconds, 0.1, 3_600);
    }

    int passes() {
        return count("--health-passes", passes);
    }

    int failures() {
        return count("--health-failures", failures == null ? URL_FAILURES : failures);
    }

    /** The headers by their names, in any case. Call it once, because the file may be a pipe. */
    Map<String, String> headers() {
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.forEach(each -> add(all, each, "--health-header"));
        List<String> lines = headerFile == null ? List.of() : lines(headerFile);
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) {
                add(all, lines.get(i), "line " + (i + 1) + " of " + headerFile);
            }
        }
        return all;
    }

    /** No error quotes the line, which may be a secret. */
    private static void add(Map<String, String> all, String line, String where) {
        Matcher header = HEADER.matcher(line.strip());
        if (!header.matches()) {
            throw CommandFailure.usage(
                    where + " is not a header; write NAME: VALUE in ASCII, as in 'Host: shop.example'");
        }
        if (all.put(header.group(1), header.group(2).strip()) != null) {
            throw CommandFailure.usage(where + " repeats the header " + header.group(1) + "; give it once");
        }
    }

    private static List<String> lines(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new IllegalArgumentException("is too large for a list of headers");
            }
            return SavedText.decode(bytes).lines().toList();
        } catch (IOException e) {
            throw CommandFailure.usage("--health-header-file: " + file + " cannot be read: " + FileFailure.reason(e));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.usage("--health-header-file: " + file + " " + e.getMessage());
        }
    }

    private static int count(String option, int value) {
        if (value < 1) {
            throw CommandFailure.usage(option + " must be at least 1, not " + value);
        }
        return value;
    }
}
