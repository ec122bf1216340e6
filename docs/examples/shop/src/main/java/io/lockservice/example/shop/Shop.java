package io.lockservice.example.shop;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs one of the shop's programs. It listens, then registers, and deregisters before it stops. Exit status: 143 after a normal
 * stop, 1 if it cannot listen, 2 if the command line is invalid.
 */
public final class Shop {
    private static final int MAX_SERVICES = 16;
    private static final long GOODBYE_SECONDS = 2;
    private static final long STOP_WITHIN_SECONDS = 8;

    private final Settings settings;
    private final Vertx vertx = Vertx.vertx();
    private final LockServiceClient client;
    private final NameRegistry registry;

    private Shop(Settings settings) {
        this.settings = settings;
        client = LockServiceClient.connect(settings.cell().toArray(String[]::new));
        // Always the same client name, so that a restarted program can replace its old entry at once.
        SessionOptions session =
                SessionOptions.named(settings.service() + " " + settings.id()).withLeaseMs(settings.leaseMs());
        registry = NameRegistry.of(client, session, MAX_SERVICES);
    }

    /** Starts the program in {@code arguments}, and returns when it listens. */
    static void main(String[] arguments) throws InterruptedException {
        if (System.getProperty("java.util.logging.SimpleFormatter.format") == null) {
            System.setProperty("java.util.logging.SimpleFormatter.format", "%1$tT.%1$tL %4$s %5$s%6$s%n");
        }
        try {
            Settings settings = Settings.of(List.of(arguments), System.getenv());
            new Shop(settings).start();
        } catch (IllegalArgumentException wrong) {
            System.err.println(wrong.getMessage());
            System.exit(2);
        } catch (ExecutionException failed) {
            System.err.println("cannot listen: " + failed.getCause());
            System.exit(1);
        }
    }

    private void start() throws InterruptedException, ExecutionException {
        HttpServer server = vertx.createHttpServer()
                .requestHandler(new Door(program()))
                .listen(settings.port(), settings.host())
                .toCompletionStage()
                .toCompletableFuture()
                .get();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "stop"));
        // Register after listening, because others may call at once. The cell may still be unreachable.
        Instance instance = Instance.at(settings.host(), server.actualPort());
        registry.register(settings.service(), settings.id(), instance).addListener(new Notes(instance));
    }

    private Program program() {
        return switch (settings.service()) {
            case "prices" -> new Prices(settings.toString());
            case "stock" -> new Stock(settings.toString());
            default ->
                new Storefront(
                        new CallsByName(vertx, registry), new CallsByDns(vertx, settings.dns(), settings.domain()));
        };
    }

    /** Deregisters first, so that no new calls come, and then answers the calls that are in progress. */
    private void stop(HttpServer server) {
        try {
            registry.shutdown()
                    .timeout(GOODBYE_SECONDS, TimeUnit.SECONDS)
                    .transform(_ -> server.shutdown(GOODBYE_SECONDS, TimeUnit.SECONDS))
                    .transform(_ -> client.shutdown().timeout(GOODBYE_SECONDS, TimeUnit.SECONDS))
                    .transform(_ -> vertx.close())
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(STOP_WITHIN_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException late) {
            System.err.println(settings + " did not stop properly: " + late);
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }
}
