package io.lockservice.server.http.json;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;

/**
 * Says what is wrong with a text that is not JSON. The parser's own messages name its classes, and advise options that no caller can set.
 * So they only select one of the sentences here, and a message that a later version adds gets the last.
 */
final class JsonMistake {
    private record Kind(Pattern message, String reason) {
        Kind(String message, String reason) {
            this(Pattern.compile(message), reason);
        }
    }

    private static final List<Kind> KINDS = List.of(
            new Kind("^Unexpected end-of-input", "it is truncated; close each string, array and object"),
            new Kind("^Non-standard token '([^']*)'", "JSON has no number $1"),
            new Kind("^Unrecognized token '([^']*)'", "'$1' is no value; write text in double quotes"),
            new Kind("^Unexpected close marker '(.)'", "'$1' closes nothing that is open here"),
            new Kind("^Document nesting depth", "it is nested too deeply"),
            new Kind("^(Number|Name|String).* length", "a value or a name is too long"),
            new Kind("^Illegal unquoted character", "write a line end or a tab in a string as \\n or \\t"),
            new Kind("character escape", "a backslash starts no escape; write it as \\\\"),
            new Kind("numeric value", "write a number like 12 or -1.5, without a plus sign or leading zeros"),
            new Kind("comment|^Unexpected character \\('#'", "JSON has no comments"),
            new Kind(
                    "^Unexpected character \\('['\u2018\u201c\u201d]'",
                    "write names and text in straight double quotes"),
            new Kind(
                    "^Unexpected character \\('([]}])'.*(property name|value)",
                    "a value is missing before '$1', or there is a comma too many"),
            new Kind("expecting double-quote", "write the name of a field in double quotes"),
            new Kind("expecting comma", "a comma is missing"),
            new Kind("expecting a colon", "a colon is missing"));

    private JsonMistake() {}

    static String reason(JacksonException failure) {
        for (Kind kind : KINDS) {
            Matcher found = kind.message().matcher(String.valueOf(failure.getOriginalMessage()));
            if (found.find()) {
                return found.groupCount() == 0 ? kind.reason() : kind.reason().replace("$1", found.group(1));
            }
        }
        return "this character cannot stand here";
    }
}
