package io.lockservice.server.http.resource;

import io.lockservice.server.http.exchange.Exchange;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;

/** {@code /openapi.yaml}: the OpenAPI description of all resources, for code generators and other tools. */
public final class OpenApiResource {
    private static final String TYPE = "application/yaml";

    private static final Buffer DESCRIPTION = Buffer.buffer(read());

    private OpenApiResource() {}

    public static void show(Exchange exchange) {
        exchange.send(200, null, TYPE, DESCRIPTION);
    }

    private static byte[] read() {
        try (InputStream file = OpenApiResource.class.getResourceAsStream("openapi.yaml")) {
            return Objects.requireNonNull(file, "openapi.yaml").readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
