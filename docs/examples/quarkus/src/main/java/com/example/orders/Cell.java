package com.example.orders;

import io.lockservice.Endpoint;
import io.lockservice.LeaderWork;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServer;
import io.quarkus.vertx.http.HttpServerStart;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.jboss.logging.Logger;

/** Gives the application its client, makes it a candidate, and registers it. */
@Singleton
public class Cell {
    private static final Logger LOG = Logger.getLogger(Cell.class);

    @Produces
    @Singleton
    LockService connect() {
        return LockService.builder().startInBackground(true).connect();
    }

    void close(@Disposes LockService cell) {
        cell.close();
    }

    void campaign(@Observes StartupEvent start, LockService cell) {
        LeaderWork<RuntimeException> work = hold -> {
            LOG.info("this instance leads: token " + hold.token());
            hold.waitLost();
            LOG.info("this instance leads no longer");
        };
        cell.async().startCandidacy("/ls/local/orders/dispatcher", work, LockOption.retryOnError());
    }

    void register(@ObservesAsync HttpServerStart start, HttpServer server, LockService cell)
            throws InterruptedException {
        int port = server.getPort();
        cell.register("orders", Endpoint.of("port-" + port, "127.0.0.1", port));
    }
}
