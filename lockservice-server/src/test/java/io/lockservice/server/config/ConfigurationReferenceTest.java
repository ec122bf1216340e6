package io.lockservice.server.config;

import static io.lockservice.reference.ReferencePage.findAll;
import static io.lockservice.reference.ReferencePage.markdown;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.lockservice.reference.CommandReference;
import io.lockservice.reference.ReferencePage;
import io.lockservice.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates {@code docs/reference/configuration.md}. In {@code config/cell.yaml}, the comment above a key describes that key. The comment
 * above a section may also list keys: each is indented, with its description beside it.
 */
class ConfigurationReferenceTest {
    private static final ReferencePage PAGE = new ReferencePage("configuration.md");

    /** A key with the comment above it. The key may be commented out. */
    private static final Pattern KEY = Pattern.compile("(?m)((?:^ *#.*\n)*?)^( *)(# )?(\\w+):(?: (\\S+))?\n");

    /** A key in the list above a section, with all lines of its description. */
    private static final Pattern LISTED_KEY = Pattern.compile("(?m)^# {3}([\\w.]+) +(.*\n(?:# {8,}.*\n)*)");

    private static final Pattern BOUNDS = Pattern.compile("^\\[(\\d[^]]*)] ");
    private static final Pattern DEFAULT = Pattern.compile(" (Default: .*?\\.|Required\\.)(?= |$)");

    /** {@code value} is empty for a section, and for a key that the file does not set. */
    private record Key(String description, String value) {}

    /** Returns the keys and sections by their full names, in the order of the file. */
    private static Map<String, Key> documentedKeys() throws IOException {
        Map<String, Key> keys = new LinkedHashMap<>();
        List<String> path = new ArrayList<>();
        Matcher key = KEY.matcher(Files.readString(ReferencePage.ROOT.resolve("config/cell.yaml")));
        while (key.find()) {
            path.subList(key.group(2).length() / 2, path.size()).clear();
            path.add(key.group(4));
            String name = String.join(".", path);
            String value = key.group(3) != null || key.group(5) == null ? "" : key.group(5);
            keys.put(name, new Key(unwrapped(LISTED_KEY.matcher(key.group(1)).replaceAll("")), value));
            LISTED_KEY
                    .matcher(key.group(1))
                    .results()
                    .forEach(listed -> keys.put(name + "." + listed.group(1), new Key(unwrapped(listed.group(2)), "")));
        }
        return keys;
    }

    /** Joins the lines of a comment. An empty line separates paragraphs. */
    private static String unwrapped(String comment) {
        return comment.replaceAll("(?m)^ *# *", "").strip().replaceAll("(?<!\n)\n(?!\n)", " ");
    }

    @Test
    void theKeysAreCurrent() throws IOException {
        Map<String, Key> keys = documentedKeys();
        StringBuilder text = new StringBuilder();
        keys.forEach((name, key) -> {
            assertFalse(key.description().isEmpty(), "config/cell.yaml does not describe " + name);
            Matcher bounds = BOUNDS.matcher(key.description());
            Matcher inWords = DEFAULT.matcher(key.description());
            String facts = inWords.find()
                    ? markdown(inWords.group(1))
                    : key.value().isEmpty()
                            ? ""
                            : "Default: `" + key.value() + "`" + inLargerUnit(name, key.value()) + ".";
            assertTrue(
                    !facts.isEmpty() || isSection(name, keys), name + " needs a value, 'Default: ...' or 'Required.'");
            text.append((name.contains(".") ? "### " : "## ") + name + "\n\n")
                    .append(facts + (bounds.find() ? " Allowed: " + markdown(bounds.group(1)) + "." : "") + "\n\n")
                    .append(markdown(DEFAULT.matcher(bounds.replaceFirst("")).replaceFirst("")) + "\n\n");
        });
        PAGE.expect("keys", text);
    }

    private static boolean isSection(String name, Map<String, Key> keys) {
        return keys.keySet().stream().anyMatch(each -> each.startsWith(name + "."));
    }

    /** Returns a text such as " (64 MiB)" for a round size or duration, or else an empty one. */
    private static String inLargerUnit(String name, String value) {
        Map<Integer, String> units = name.endsWith("Bytes")
                ? Map.of(1 << 10, "KiB", 1 << 20, "MiB", 1 << 30, "GiB")
                : name.endsWith("Ms") ? Map.of(1_000, "s", 60_000, "min", 3_600_000, "h") : Map.of();
        return units.entrySet().stream()
                .filter(unit -> !value.equals("0") && Long.parseLong(value) % unit.getKey() == 0)
                .max(Map.Entry.comparingByKey())
                .map(unit -> " (" + Long.parseLong(value) / unit.getKey() + " " + unit.getValue() + ")")
                .orElse("");
    }

    @Test
    void theFileHasTheDefaultAndTheBoundsOfEachSetting() throws IOException {
        Map<String, Key> keys = documentedKeys();
        for (Setting each : Setting.values()) {
            Key key = keys.getOrDefault(each.key(), new Key("", ""));
            List<String> inWords = findAll("Default: (\\d+)\\.", key.description());
            assertEquals(Long.toString(each.standard()), inWords.isEmpty() ? key.value() : inWords.get(0), each.key());
            assertEquals(
                    List.of(each.min() + " to " + each.max()),
                    findAll("^\\[(\\d+ to \\d+)", key.description()),
                    each.key());
        }
    }

    /** The server lists the keys of a section when it refuses an unknown one. */
    @Test
    void theFileHasExactlyTheKeysThatTheServerReads(@TempDir Path directory) throws IOException {
        Map<String, Key> keys = documentedKeys();
        List<String> prefixes = new ArrayList<>(List.of(""));
        keys.keySet().stream().filter(name -> isSection(name, keys)).forEach(name -> prefixes.add(name + "."));
        Set<String> known = new TreeSet<>();
        for (String prefix : prefixes) {
            JsonNode config = new YAMLMapper().readTree("""
                    cell: a
                    replicas: [{id: 1, host: a, bus: 1, http: 2}]
                    security: {jwt: {keys: a, issuer: a, audience: a}}
                    """);
            config.withObject("/" + prefix.replace("replicas.", "replicas.0.").replace('.', '/') + "nonsense");
            Path file = Files.writeString(directory.resolve("cell.yaml"), config.toString());
            String refusal = assertThrows(ConfigException.class, () -> ConfigFile.read(file))
                    .toString();
            findAll("(\\w+)", refusal.substring(refusal.lastIndexOf(':'))).forEach(key -> known.add(prefix + key));
        }
        assertEquals(known, new TreeSet<>(keys.keySet()));
    }

    @Test
    void theCommandLineIsCurrent() throws IOException {
        PAGE.expect("command line", CommandReference.sections(CommandLine.spec(), "###"));
    }

    @Test
    void theVariablesOfClientsAreCurrent() throws IOException {
        String source = Files.readString(
                ReferencePage.ROOT.resolve("lockservice-client/api/src/main/java/io/lockservice/spi/Setting.java"));
        Matcher constant = Pattern.compile("(?:/\\*\\* (.*) \\*/\\s+)?\\b[A-Z_]+\\(\"(.+)\", \"(\\w+)\"\\)")
                .matcher(source);
        StringBuilder text = new StringBuilder();
        while (constant.find()) {
            assertTrue(constant.group(1) != null, constant.group(3) + " needs a comment of one line");
            text.append(
                    ReferencePage.item(constant.group(3), List.of("`" + constant.group(2) + "`"), constant.group(1)));
        }
        new ReferencePage("client-settings.md").expect("variables", text);
    }
}
