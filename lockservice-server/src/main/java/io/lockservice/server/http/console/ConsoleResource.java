package io.lockservice.server.http.console;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.request.Header;
import java.util.Map;

/**
 * {@code /} and {@code /console/<file>}: the console. Everybody may load its files, because they contain no data of the
 * cell. The page asks the API for data, and sends its user's credentials there.
 */
public final class ConsoleResource {
    /** Where the files are, except the page itself, which is at {@code /}. */
    static final String PATH = "/console";

    /** The page loads nothing from elsewhere, runs no inline scripts, and cannot be shown within another page. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final Map<String, ConsoleFile> FILES = ConsoleFile.all();

    private ConsoleResource() {}

    public static void send(Exchange exchange) {
        ConsoleFile file = FILES.get(exchange.path());
        if (file == null) {
            throw new ProblemException(ProblemCode.NOT_FOUND, "the console has no such file; it begins at /");
        }
        exchange.requireAccept(file.type());
        // Browsers ask each time whether a file has changed, so that an upgrade replaces all files together.
        exchange.header("Cache-Control", "no-cache");
        exchange.header("ETag", file.tag());
        exchange.header("Content-Security-Policy", POLICY);
        exchange.header("X-Content-Type-Options", "nosniff");
        exchange.header("Referrer-Policy", "no-referrer");
        if (file.tag().equals(exchange.header(Header.IF_NONE_MATCH))) {
            exchange.sendNothing(304);
        } else {
            exchange.send(200, null, file.type() + "; charset=utf-8", file.content());
        }
    }
}
