package io.lockservice.server.http.json;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ProblemException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonMistakeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                    {"a":NaN}        | column 9: JSON has no number NaN
                    {"a":-Infinity}  | JSON has no number -Infinity
                    {"a":+1}         | without a plus sign or leading zeros
                    {"a":007}        | without a plus sign or leading zeros
                    {"a":True}       | 'True' is no value; write text in double quotes
                    {"a":[1}         | '}' closes nothing that is open here
                    {"a":[1          | it is truncated; close each string, array and object
                    {"a":"b          | it is truncated; close each string, array and object
                    {"a":1,}         | a value is missing before '}', or there is a comma too many
                    {"a":[1,]}       | a value is missing before ']', or there is a comma too many
                    {/* a */}        | JSON has no comments
                    {'a':1}          | write names and text in straight double quotes
                    {a:1}            | write the name of a field in double quotes
                    {"a":1 "b":2}    | a comma is missing
                    {"a" 1}          | a colon is missing
                    {"a":"C:\\data"} | a backslash starts no escape; write it as \\\\
                    {"a":"b\tc"}     | write a line end or a tab in a string as \\n or \\t
                    {"a":\036 1}     | this character cannot stand here
                    """)
    void aRefusalNamesTheMistakeInItsOwnWords(String body, String end) {
        String detail = assertThrows(
                        ProblemException.class, () -> JsonFields.parse(body.getBytes(StandardCharsets.UTF_8)))
                .problem()
                .detail();
        assertTrue(detail.endsWith(end), detail);
    }

    @Test
    void theLimitsOfTheParserAreNotNamed() {
        aRefusalNamesTheMistakeInItsOwnWords("{\"a\":" + "[".repeat(99), ": it is nested too deeply");
        aRefusalNamesTheMistakeInItsOwnWords("{\"a\":" + "9".repeat(2_000) + "}", ": a value or a name is too long");
    }
}
