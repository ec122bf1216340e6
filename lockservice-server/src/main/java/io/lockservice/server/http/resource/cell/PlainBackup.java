package io.lockservice.server.http.resource.cell;

import io.lockservice.api.Problem;
import io.lockservice.server.driver.CheckpointStorage.Stored;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.transport.OwnConnection;
import io.vertx.core.Future;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** A reply whose body is the backup. Its status is not known before the checkpoint is complete, so its signs of life are interim responses. */
final class PlainBackup implements BackupReply {
    static final String TYPE = "application/octet-stream";

    private final Exchange exchange;
    private final Runnable stopSigns;

    PlainBackup(Exchange exchange) {
        this.exchange = exchange;
        OwnConnection connection = exchange.ownConnection("a file needs a connection of its own: ask for it by HTTP");
        // As seldom as proxies allow, because some clients accept only a few interim responses.
        stopSigns = exchange.events().every(Math.max(1, exchange.waitMs(Long.MAX_VALUE)), connection::sendInterim);
    }

    @Override
    public Future<Void> send(Stored stored, String fileName) {
        // Send both forms (RFC 6266, section 4.3), because some clients only know the first one.
        String plain = fileName.replaceAll("[^A-Za-z0-9._-]", "_");
        String encoded = URLEncoder.encode(fileName, StandardCharsets.UTF_8).replace("+", "%20");
        exchange.header("Content-Disposition", "attachment; filename=\"" + plain + "\"; filename*=UTF-8''" + encoded);
        return exchange.events().sendFile(stored, TYPE);
    }

    @Override
    public void fail(Problem problem) {
        exchange.fail(problem);
    }

    @Override
    public void close() {
        stopSigns.run();
    }
}
