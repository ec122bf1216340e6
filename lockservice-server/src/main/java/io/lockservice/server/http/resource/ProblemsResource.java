package io.lockservice.server.http.resource;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.request.Accept;
import io.vertx.core.buffer.Buffer;

/** {@code /problems/<code>}: explains a problem to people. The {@code type} of a problem links to this page. */
public final class ProblemsResource {
    private static final String HTML = "text/html";
    private static final String PLAIN = "text/plain";

    private ProblemsResource() {}

    public static void explain(Exchange exchange) {

        ProblemCode code = ProblemCode.ofLabel(exchange.parameter())
                .orElseThrow(() -> new ProblemException(
                        ProblemCode.NOT_FOUND, "there is no such problem; the 'type' of a problem is its address"));
        boolean html = wantsHtml(exchange);
        exchange.header("Vary", "Accept, Origin");
        exchange.send(
                200, null, (html ? HTML : PLAIN) + "; charset=utf-8", Buffer.buffer(html ? html(code) : plain(code)));
    }

    /**
     * Browsers prefer HTML to everything else. Command line tools accept anything, and plain text suits them better.
     */
    private static boolean wantsHtml(Exchange exchange) {
        String accept = exchange.accept();
        return accept != null && Accept.quality(accept, HTML) > Accept.quality(accept, PLAIN);
    }

    private static String plain(ProblemCode code) {
        return code.title() + " (" + code.status() + " " + code.label() + ")\n\n" + code.advice() + "\n";
    }

    /** Titles and advice are fixed texts, so escaping {@code &} and {@code <} is enough. */
    private static String html(ProblemCode code) {
        return """
                <!doctype html>
                <html lang="en"><head><meta charset="utf-8"><title>%1$s</title></head>
                <body><h1>%1$s</h1><p><code>%2$s %3$s</code></p><p>%4$s</p></body></html>
                """.formatted(escape(code.title()), code.status(), code.label(), escape(code.advice()));
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
