package io.lockservice.server.config;

import io.lockservice.text.SystemText;
import io.lockservice.text.WholeNumber;
import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A mapping in the configuration file. It remembers every key that was read, so that {@link #end} can reject all others
 * and list the known ones.
 */
final class Section {
    private final String file;
    private final String path;
    private final Map<String, YamlNode> entries;
    private final Set<String> known = new LinkedHashSet<>();

    private Section(String file, String path, Map<String, YamlNode> entries) {
        this.file = file;
        this.path = path;
        this.entries = entries;
    }

    /** The top level of the file. */
    static Section root(String file, YamlNode node) {
        return of(file, "", node);
    }

    private static Section of(String file, String path, YamlNode node) {
        if (node instanceof YamlNode.Mapping mapping) {
            return new Section(file, path, mapping.entries());
        }
        if (node instanceof YamlNode.Empty) {
            return new Section(file, path, Map.of());
        }
        throw new ConfigException(file, path, "must be a mapping, lines of 'key: value'");
    }

    /** The path of {@code key} below {@code path}. */
    static String join(String path, String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    /** An error about a key of this section. */
    ConfigException error(String key, String problem) {
        return new ConfigException(file, join(path, key), problem);
    }

    /** Whether the file contains the key. */
    boolean has(String key) {
        return entries.containsKey(key);
    }

    /** The keys that the file contains. */
    Set<String> keys() {
        return entries.keySet();
    }

    /** Whether the value of the key is a list. */
    boolean isList(String key) {
        return entries.get(key) instanceof YamlNode.Sequence;
    }

    /** The section {@code key}, which is empty if the file does not contain it. */
    Section section(String key) {
        @Nullable YamlNode node = take(key);
        return of(file, join(path, key), node == null ? new YamlNode.Empty() : node);
    }

    /**
     * A list of sections, which must exist and not be empty. {@code allowed} describes valid values for the error
     * message.
     */
    List<Section> sections(String key, String allowed) {
        @Nullable YamlNode node = take(key);
        if (!(node instanceof YamlNode.Sequence sequence) || sequence.items().isEmpty()) {
            String problem = node instanceof YamlNode.Sequence ? "is an empty list" : "must be a list";
            throw node == null ? missing(key, allowed) : error(key, problem + "; " + allowed);
        }
        List<Section> sections = new ArrayList<>();
        for (YamlNode item : sequence.items()) {
            sections.add(of(file, join(path, key) + "[" + sections.size() + "]", item));
        }
        return sections;
    }

    /** A required whole number from {@code min} to {@code max}. */
    long number(String key, long min, long max) {
        @Nullable YamlNode node = take(key);
        String allowed = "give a whole number from " + min + " to " + max;
        if (node == null) {
            throw missing(key, allowed);
        }
        BigInteger value = whole(key, node, allowed);
        if (value.compareTo(BigInteger.valueOf(min)) < 0 || value.compareTo(BigInteger.valueOf(max)) > 0) {
            throw error(key, ConfigException.quoted(value.toString()) + " is out of range; " + allowed);
        }
        return value.longValueExact();
    }

    private BigInteger whole(String key, YamlNode node, String allowed) {
        if (!(node instanceof YamlNode.Text text)) {
            throw error(key, shown(node) + " is not a whole number; " + allowed);
        }
        try {
            return WholeNumber.parse(text.text());
        } catch (NumberFormatException wrong) {
            throw error(key, shown(node) + " " + wrong.getMessage() + "; " + allowed);
        }
    }

    /** A whole number from {@code min} to {@code max}, or {@code standard} if the key is missing. */
    long number(String key, long min, long max, long standard) {
        if (!has(key)) {
            known.add(key);
            return standard;
        }
        return number(key, min, max);
    }

    /** Same as {@link #number(String, long, long)}, for bounds that fit an int. */
    int smallNumber(String key, int min, int max) {
        return Math.toIntExact(number(key, min, max));
    }

    /** Same as {@link #number(String, long, long, long)}, for bounds that fit an int. */
    int smallNumber(String key, int min, int max, int standard) {
        return Math.toIntExact(number(key, min, max, standard));
    }

    /** A value that is true or false, or {@code standard} if the key is missing. */
    boolean flag(String key, boolean standard) {
        String written = text(key, "give true or false", Boolean.toString(standard));
        if (!written.equals("true") && !written.equals("false")) {
            throw error(key, ConfigException.quoted(written) + " is not allowed; give true or false");
        }
        return written.equals("true");
    }

    /** A required text. {@code allowed} describes valid values for the error message. */
    String text(String key, String allowed) {
        return text(key, allowed, null);
    }

    /** A text, or {@code standard} if the key is missing. Required if {@code standard} is null. */
    String text(String key, String allowed, @Nullable String standard) {
        @Nullable YamlNode node = take(key);
        if (node == null && standard != null) {
            return standard;
        }
        if (node == null) {
            throw missing(key, allowed);
        }
        return text(key, node, allowed);
    }

    private String text(String key, YamlNode node, String allowed) {
        if (!(node instanceof YamlNode.Text text) || text.text().isBlank()) {
            throw error(key, shown(node) + " is not text; " + allowed);
        }
        return text.text();
    }

    /** A list of texts, or a single text without a list. Empty if the key is missing. */
    List<String> texts(String key, String allowed) {
        @Nullable YamlNode node = take(key);
        if (node == null) {
            return List.of();
        }
        List<YamlNode> items = node instanceof YamlNode.Sequence sequence ? sequence.items() : List.of(node);
        return items.stream().map(item -> text(key, item, allowed)).toList();
    }

    /** A text, or null if the key is missing. {@code allowed} describes valid values for the error message. */
    @Nullable
    String optionalText(String key, String allowed) {
        known.add(key);
        return has(key) ? text(key, allowed) : null;
    }

    /** Same as {@link #text(String, String, String)}, but the text may be empty. */
    String textOrEmpty(String key, String allowed, @Nullable String standard) {
        return take(key) instanceof YamlNode.Text text ? text.text() : text(key, allowed, standard);
    }

    /** The path that is {@code written} at a key. A relative one starts at {@code directory}. */
    Path path(String key, String written, Path directory) {
        @Nullable String lost = SystemText.problem(written, System.getProperty(SystemText.ENCODING));
        if (lost != null) {
            throw error(key, ConfigException.quoted(written) + " " + lost);
        }
        try {
            return directory.resolve(written).normalize();
        } catch (InvalidPathException wrong) {
            throw error(key, ConfigException.quoted(written) + " is not a path: " + wrong.getReason());
        }
    }

    /** Throws if the section contains a key that was not read. */
    void end() {
        for (String key : entries.keySet()) {
            if (!known.contains(key)) {
                throw error(key, "is an unknown key; known here: " + String.join(", ", known));
            }
        }
    }

    /** The error for a missing key. If the key exists with different upper and lower case, names that one. */
    private ConfigException missing(String key, String allowed) {
        return entries.keySet().stream()
                .filter(written -> written.equalsIgnoreCase(key))
                .findFirst()
                .map(written -> error(written, "is an unknown key; write it as '" + key + "'"))
                .orElseGet(() -> error(key, "is missing; " + allowed));
    }

    private @Nullable YamlNode take(String key) {
        known.add(key);
        return entries.get(key);
    }

    private static String shown(YamlNode node) {
        return switch (node) {
            case YamlNode.Text text -> ConfigException.quoted(text.text());
            case YamlNode.Empty _ -> "nothing";
            case YamlNode.Mapping _ -> "a mapping";
            case YamlNode.Sequence _ -> "a list";
        };
    }
}
