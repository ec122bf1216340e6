package io.lockservice.example.tests;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.Endpoint;
import io.lockservice.LockService;
import io.lockservice.process.RunningProgram;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrimaryIT extends ExampleFixture {
    private static final String LEADS = "is the primary, with token (\\d+)";

    @Test
    void callersReachThePrimaryAndTheDatabaseRejectsAFormerOne() throws Exception {
        environment.put("DATABASE_PORT", "0");
        String url = example("primary", "database").await("is at (.*)");
        environment.put("DATABASE_URL", url);
        try (LockService caller = LockService.connect(cell.urls());
                Connection database = DriverManager.getConnection(url);
                Statement sql = database.createStatement()) {
            RunningProgram a = example("primary", "a");
            long first = a.awaitNumber(LEADS);
            RunningProgram b = example("primary", "b");
            until("both are registered", () -> caller.resolve("billing").size() == 2);
            assertEquals(201, post(caller.resolve("billing", "leader").getFirst()));
            assertEquals(503, post(caller.resolve("billing").getLast()));

            cell.killLeader();
            a.kill();
            long second = b.awaitNumber(LEADS);
            assertTrue(second > first);
            Endpoint primary = caller.resolve("billing", "leader").getFirst();
            assertEquals(201, post(primary));

            // This is what a primary finds if it was paused after its own check, and another one has written since.
            sql.execute("UPDATE fence SET token = token + 1");
            assertEquals(503, post(primary));
            assertEquals(List.of(first, second), tokens(sql));
        }
    }

    private static int post(Endpoint instance) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + instance.hostAndPort() + "/invoices"))
                    .POST(BodyPublishers.noBody())
                    .build();
            return http.send(request, BodyHandlers.discarding()).statusCode();
        }
    }

    private static List<Long> tokens(Statement sql) throws Exception {
        List<Long> tokens = new ArrayList<>();
        try (ResultSet rows = sql.executeQuery("SELECT token FROM invoice ORDER BY id")) {
            while (rows.next()) {
                tokens.add(rows.getLong(1));
            }
        }
        return tokens;
    }
}
