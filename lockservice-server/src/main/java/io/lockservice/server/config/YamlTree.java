package io.lockservice.server.config;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/** Reads one YAML document and reports errors with their position. */
record YamlTree(String file, YAMLParser parser) {
    /** More than any valid file needs, and small enough to avoid a stack overflow. */
    private static final int MAX_DEPTH = 16;

    /** With the default schema, {@code ~} would be text instead of null. This class reports a duplicate key itself, with its path. */
    private static final YAMLFactory YAML = YAMLFactory.builder()
            .loadSettings(LoadSettings.builder()
                    .setSchema(new CoreSchema())
                    .setAllowDuplicateKeys(true)
                    .build())
            .build();

    private static final Pattern PROBLEM_LINE = Pattern.compile("^ in .*, line (\\d{1,7}), column", Pattern.MULTILINE);

    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");

    /**
     * Characters that word processors, web pages and keyboards use instead of spaces, quotes, hyphens, colons and
     * commas. YAML treats them as letters. An apostrophe between two letters is allowed.
     */
    private static final Pattern LOOKALIKE = Pattern.compile(
            "[\\u00a0\\u2000-\\u200b\\u202f\\u205f\\u2060\\u3000\\ufeff\\u201c-\\u201f\\uff0c\\uff1a]"
                    + "|(?<!\\p{L})[\\u2018-\\u201b]|[\\u2018-\\u201b](?!\\p{L})|(?<=^\\s{0,99})[\\u2010-\\u2015\\u2212]");

    /**
     * Reads {@code text}.
     *
     * @throws ConfigException if it is not valid YAML, has several documents, or contains a key twice
     */
    static YamlNode read(String file, String text) {
        refuseLookalikes(file, text);
        try (YAMLParser parser = (YAMLParser) YAML.createParser(ObjectReadContext.empty(), new StringReader(text))) {
            YamlTree tree = new YamlTree(file, parser);
            if (parser.nextToken() == null) {
                return new YamlNode.Empty();
            }
            YamlNode root = tree.node("", 0);
            if (parser.nextToken() != null) {
                throw new ConfigException(file, "", "has more than one YAML document; give one");
            }
            return root;
        } catch (JacksonException broken) {
            throw new ConfigException(file, "", "line " + line(broken) + " is not YAML: " + reason(broken));
        }
    }

    private static void refuseLookalikes(String file, String text) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher found = LOOKALIKE.matcher(COMMENT.matcher(lines.get(i)).replaceFirst(""));
            if (found.find()) {
                int character = found.group().codePointAt(0);
                throw new ConfigException(
                        file,
                        "",
                        "line " + (i + 1) + ", column " + (found.start() + 1) + " has the character "
                                + Character.getName(character)
                                + ", which only looks like one of YAML's; type it again, or"
                                + " write \"\\u" + String.format("%04x", character) + "\" if it is meant");
            }
        }
    }

    /** The node at the parser's current token. */
    private YamlNode node(String path, int depth) {
        if (depth > MAX_DEPTH) {
            throw new ConfigException(file, path, "is nested too deeply; no key is so deep");
        }
        if (parser.isCurrentAlias()) {
            throw new ConfigException(file, path, "is an alias; write the value itself");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> mapping(path, depth);
            case START_ARRAY -> sequence(path, depth);
            case VALUE_NULL -> new YamlNode.Empty();
            default -> new YamlNode.Text(parser.getString());
        };
    }

    private YamlNode mapping(String path, int depth) {
        Map<String, YamlNode> entries = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.currentName();
            String keyPath = Section.join(path, key);
            if (entries.containsKey(key)) {
                throw new ConfigException(file, keyPath, "is given twice; give it once");
            }
            parser.nextToken();
            entries.put(key, node(keyPath, depth + 1));
        }
        return new YamlNode.Mapping(entries);
    }

    private YamlNode sequence(String path, int depth) {
        List<YamlNode> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(node(path + "[" + items.size() + "]", depth + 1));
        }
        return new YamlNode.Sequence(items);
    }

    /**
     * The line of the problem. YAML's own error message contains it, while the location of the exception is that of the
     * last valid token.
     */
    private static int line(JacksonException broken) {
        Matcher mark = PROBLEM_LINE.matcher(message(broken));
        int line = broken.getLocation() == null ? 1 : broken.getLocation().getLineNr();
        while (mark.find()) {
            line = Integer.parseInt(mark.group(1));
        }
        return Math.max(1, line);
    }

    /** The line of the parser's message that describes the problem, without context and internal details. */
    private static String reason(JacksonException broken) {
        String said = message(broken);
        if (said.startsWith("while scanning an a")) {
            // The value starts an alias or an anchor.
            return "a value that begins with * or & has to stand in quotes";
        }
        String reason = said.lines()
                .filter(line -> !line.startsWith("while ") && !line.startsWith(" "))
                .findFirst()
                .orElse("it cannot be understood")
                .replaceFirst(" \\(Do not use (?!\\\\t).* for indentation\\)", "");
        int state = reason.indexOf(", got this instead");
        return state < 0 ? reason : reason.substring(0, state);
    }

    private static String message(JacksonException broken) {
        @Nullable String message = broken.getOriginalMessage();
        return message == null ? "" : message;
    }
}
