package io.lockservice.server.http;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.ProblemJson;
import io.lockservice.server.sockets.PortTls;
import io.lockservice.server.tls.ReplicaTls;
import io.vertx.core.buffer.Buffer;

/** TLS on the HTTP port. */
final class Https {
    private static final Problem PLAIN =
            new Problem(ProblemCode.BAD_REQUEST, "this port speaks HTTPS: write https:// instead of http://");

    private Https() {}

    static PortTls of(ReplicaTls tls, int maxConnections) {
        return new PortTls(tls::forClients, toPlainHttp(), maxConnections, true, (_, _) -> {});
    }

    /** The response to a request without TLS. It cannot go through the HTTP codec, which sees only what was decrypted. */
    private static String toPlainHttp() {
        Buffer body = JsonText.object(json -> ProblemJson.fields(json, PLAIN));
        String head = "HTTP/1.1 400 Bad Request\r\nContent-Type: application/problem+json\r\nConnection: close\r\n"
                + "Content-Length: " + body.length() + "\r\n\r\n";
        return head + body;
    }
}
