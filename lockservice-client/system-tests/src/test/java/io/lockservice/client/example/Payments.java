package io.lockservice.client.example;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.LockService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The server of docs/using/java.md. RollingDeploymentsTest runs it as printed. */
class Payments {
    public static void main(String[] urls) throws IOException {
        LockService cell = LockService.connect(urls);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        ExecutorService requests = Executors.newCachedThreadPool();
        server.setExecutor(requests);
        server.createContext("/", request -> {
            try (request) {
                request.sendResponseHeaders(pay(cell, request.getRequestURI().getPath()), -1);
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stop(server, requests);
            cell.close();
        }));
        server.start();
        System.out.println("listens on port " + server.getAddress().getPort());
    }

    static int pay(LockService cell, String order) {
        try (Hold hold = cell.lock(cell.nameOf("/ls/local/app/orders", order))) {
            System.out.println("pays " + order + " with token " + hold.token());
            Thread.sleep(500); // Stands for a call that blocks.
            return 200;
        } catch (CellException | InterruptedException e) {
            return 503;
        }
    }

    // HttpServer.stop alone still begins requests on open connections, and then cuts them off.
    static void stop(HttpServer server, ExecutorService requests) {
        requests.shutdown();
        try {
            requests.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.stop(0);
    }
}
