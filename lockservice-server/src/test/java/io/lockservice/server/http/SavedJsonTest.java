package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON bodies in the forms in which editors, templates and spreadsheets save them. */
final class SavedJsonTest extends ResourceTest {
    private static final String LOCK = "/v1/locks/ls/local/a";
    private static final Request ASKED =
            new Request.Acquire(new Name("/ls/paris/a"), LockMode.EXCLUSIVE, 1000, true, LockCreation.EPHEMERAL, "é");

    @BeforeEach
    void answer() {
        replica.answer(call -> new Reply.Queued(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\ufeff"})
    void acceptsUtf8AsWindowsSavesIt(String mark) {
        server.send("PUT", LOCK, mark + "{\r\n\"waitMs\": 1000, \"keepPlace\": true, \"note\": \"é\"}\r\n", SESSION);
        assertEquals(ASKED, replica.next().call().request());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE"})
    void namesAnotherEncoding(String encoding) {
        String detail = server.send("PUT", LOCK, "{}".getBytes(Charset.forName(encoding)), SESSION)
                .json()
                .getString("detail");
        assertTrue(detail.startsWith("the body is UTF-16 text; save it as UTF-8"), detail);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1000", "1000.0", "1e3", "\"1000\"", "\"1000.0\"", "\"1E+03\"", "\" 1000\""})
    void aNumberMayBeInQuotesOrHaveAPoint(String number) {
        server.send("PUT", LOCK, "{\"waitMs\":" + number + ",\"keepPlace\":\"True\",\"note\":\"é\"}", SESSION);
        assertEquals(ASKED, replica.next().call().request());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"waitMs\":5,}          | line 1, column 13: a value is missing before '}', or there is a comma",
                "{\"waitMs\":5 // why     | JSON has no comments",
                "{'waitMs':5}             | in straight double quotes",
                "{waitMs:5}               | write the name of a field in double quotes",
                "{\u201cwaitMs\u201d:5}   | in straight double quotes",
                "{\"waitMs\":\u00a05}     | line 1, column 11: this character cannot stand here",
                "{\"waitMs\":05}          | without a plus sign or leading zeros",
                "{\"waitMs\":5            | it is truncated",
                "{\"waitMs\":\"05\"}      | waitMs must be a whole number from 0 to 60000: the text there begins with 0",
            })
    void anErrorNamesItsCauseAndPosition(String body, String expected) {
        Wire.Response response = server.send("PUT", LOCK, body.getBytes(StandardCharsets.UTF_8), SESSION);
        String detail = response.json().getString("detail");
        assertEquals(400, response.status());
        assertTrue(detail.contains(expected), detail);
        assertTrue(!detail.contains("Source") && !detail.contains("Feature"), detail);
    }
}
