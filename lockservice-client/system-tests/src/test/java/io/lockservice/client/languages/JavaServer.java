package io.lockservice.client.languages;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.CellException;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A server with a lock for each request. {@link RollingDeploymentsTest} has its rules. */
record JavaServer(LockService cell, Path gate) {
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LockService cell = LockService.builder().timeout(Duration.ofMinutes(1)).connect();
        JavaServer payments = new JavaServer(cell, Path.of(arguments[0]));
        ExecutorService requests = Executors.newCachedThreadPool();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(requests);
        server.createContext("/", request -> {
            try (request) {
                request.sendResponseHeaders(payments.pay(request.getRequestURI().getPath()), -1);
            }
        });
        int port = server.getAddress().getPort();
        cell.register("payments", Endpoint.of(Integer.toString(port), "127.0.0.1", port));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            cell.close();
            requests.shutdown();
            try {
                var _ = requests.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            server.stop(0);
        }));
        server.start();
        System.out.println("listens on port " + port);
    }

    private int pay(String order) {
        try (Hold hold = cell.lock("/ls/local/app/orders" + order)) {
            System.out.println("pays " + order + " with token " + hold.token());
            while (order.startsWith("/slow") && !Files.exists(gate)) {
                Thread.sleep(20);
            }
            try (Hold ledger = cell.lock("/ls/local/app/ledger")) {
                cell.write("/ls/local/app/paid", order, WriteOption.fencedBy(ledger));
            }
            return 200;
        } catch (CellException | InterruptedException e) {
            System.out.println(order + " has failed: " + e);
            return 503;
        }
    }
}
