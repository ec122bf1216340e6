package io.lockservice.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WrittenTextTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "5000, 5000",
        "+5, 5",
        "-1, -1",
        "7_301, 7301",
        "5000.0, 5000",
        "5000.00, 5000",
        "1e3, 1000",
        "1E+03, 1000",
        "1.048576e+06, 1048576",
        "' 5 ', 5"
    })
    void numbersAreReadInTheFormsThatTemplatesAndSpreadsheetsWrite(String text, long expected) {
        assertEquals(expected, WholeNumber.parse(text).longValueExact());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "soon",
                "5m",
                "1.5",
                "1,000",
                "10.000",
                "1:30",
                "0x1F",
                "1.5e0",
                "1e-1",
                "1e999999999",
                "NaN",
                "٣"
            })
    void otherTextIsNotAWholeNumber(String text) {
        String problem = String.valueOf(assertThrows(NumberFormatException.class, () -> WholeNumber.parse(text))
                .getMessage());
        assertEquals("is not a whole number", problem);
    }

    /** A million digits took half a minute, and a million groups of digits more stack than there is. */
    @Test
    void aTextThatIsTooLongIsNotParsed() {
        for (String part : List.of("1", "1_", "0")) {
            String text = part.repeat(1_000_000) + "1";
            NumberFormatException refused = assertThrows(NumberFormatException.class, () -> WholeNumber.parse(text));
            assertEquals("is too long for a number", refused.getMessage());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"010", "0755", "08", "07301", "-01", "00"})
    void aNumberWithALeadingZeroIsRefused(String text) {
        String problem = String.valueOf(assertThrows(NumberFormatException.class, () -> WholeNumber.parse(text))
                .getMessage());
        assertTrue(problem.startsWith("begins with 0"), problem);
    }

    @Test
    void textIsReadWithAndWithoutAByteOrderMark() {
        assertEquals("a: Käse\r\n", SavedText.decode("a: Käse\r\n".getBytes(StandardCharsets.UTF_8)));
        assertEquals("a: Käse\r\n", SavedText.decode("\ufeffa: Käse\r\n".getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void theErrorNamesAWideEncoding(String encoding) {
        for (String text : List.of("a: b\n", "\ufeffa: b\n")) {
            byte[] bytes = text.getBytes(Charset.forName(encoding));
            assertEquals(
                    "is " + encoding.substring(0, 6) + " text; save it as UTF-8",
                    assertThrows(IllegalArgumentException.class, () -> SavedText.decode(bytes))
                            .getMessage());
        }
    }

    @Test
    void emptyAndOneByteFilesAreText() {
        assertEquals("", SavedText.decode(new byte[0]));
        assertEquals("", SavedText.decode("\ufeff".getBytes(StandardCharsets.UTF_8)));
        assertEquals("5", SavedText.decode(new byte[] {'5'}));
    }

    @Test
    void theErrorNamesTheLineThatIsNotUtf8() {
        byte[] bytes = "cell: x\n# Käse\n".getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(
                "is not UTF-8 text, see line 2; if it is Latin-1 or Windows-1252 (ANSI), save it as UTF-8",
                assertThrows(IllegalArgumentException.class, () -> SavedText.decode(bytes))
                        .getMessage());
        byte[] half = {'a', 0, 'b'};
        assertThrows(IllegalArgumentException.class, () -> SavedText.decode(half));
    }

    @ParameterizedTest
    @CsvSource({
        "data, ANSI_X3.4-1968, ''",
        "Käse, UTF-8, ''",
        "Käse, Cp1252, ''",
        "K\ufffd\ufffdse, ANSI_X3.4-1968, LC_ALL=C.UTF-8",
        "Käse, ANSI_X3.4-1968, LC_ALL=C.UTF-8",
        "KÃ¤se, ISO-8859-1, LC_ALL=C.UTF-8",
        "K\ufffdse, UTF-8, not valid UTF-8"
    })
    void textThatJavaCouldNotDecodeIsRefused(String text, String encoding, String expected) {
        String problem = SystemText.problem(text, encoding);
        if (expected.isEmpty()) {
            assertNull(problem);
        } else {
            assertTrue(String.valueOf(problem).contains(expected), problem);
        }
    }

    @Test
    void anIpv6AddressStandsInBrackets() {
        assertEquals("alpha:7301", HostPort.of("alpha", 7301));
        assertEquals("http://[::1]:7301", HostPort.url(false, "::1", 7301));
        assertEquals("[::1]", HostPort.host("::1"));
    }

    @Test
    void aProgramIsNotStartedIfJavaCannotEncodeItsPathOrArguments() {
        assertNull(SystemText.problem(List.of("ls", "a"), "/srv/locks", "ANSI_X3.4-1968"));
        assertNull(SystemText.problem(List.of("ls", "Käse"), "/srv/Büro", "UTF-8"));
        String argument = SystemText.problem(List.of("ls", "K\ufffd"), "/srv/B\ufffd", "ANSI_X3.4-1968");
        assertTrue(String.valueOf(argument).startsWith("the argument 'K\ufffd' has characters"), argument);
        String directory = SystemText.problem(List.of("ls"), "/srv/B\ufffd", "ANSI_X3.4-1968");
        assertTrue(String.valueOf(directory).startsWith("the working directory '/srv/B\ufffd' has"), directory);
    }

    /** Their messages are paths alone. */
    @Test
    void fileErrorsSayWhatIsWrong() {
        assertEquals(
                "/x: permission denied for the user that runs this process",
                FileFailure.reason(new AccessDeniedException("/x")));
        assertEquals(
                "/x: Read-only file system",
                FileFailure.reason(new FileSystemException("/x", null, "Read-only file system")));
        assertEquals("java.io.IOException", FileFailure.reason(new IOException()));
    }

    @Test
    void listenErrorsSayWhatToDo() {
        String taken = ListenFailure.message("::1", 7301, "HTTP", "Address already in use");
        assertTrue(taken.startsWith("cannot listen on [::1]:7301 for HTTP: Address already in use; stop"), taken);
        assertEquals(
                taken,
                ListenFailure.message("::1", 7301, "HTTP", "bind(..) failed with error(-98): Address already in use"));
        String low = ListenFailure.message("::1", 53, "DNS by TCP", "Permission denied");
        assertTrue(low.endsWith("configure another port") && low.contains("1024"), low);
    }
}
