package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.RunningProgram;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrimaryIT extends ExampleFixture {
    private static final String WROTE = "wrote an invoice with token (\\d+)";

    @Test
    void theDatabaseNeverTakesAnInvoiceOfAFormerPrimary() throws Exception {
        environment.put("DATABASE_PORT", "0");
        String url = example("primary", "database").await("is at (.*)");
        environment.put("DATABASE_URL", url);
        RunningProgram a = example("primary", "a");
        long first = a.awaitNumber(WROTE);
        RunningProgram b = example("primary", "b");
        b.await("is a candidate");
        cell.killLeader();
        a.kill();
        assertTrue(b.awaitNumber(WROTE) > first);

        try (Connection database = DriverManager.getConnection(url);
                Statement sql = database.createStatement()) {
            // This is what a primary finds if it was paused after its own check, and another one has written since.
            sql.execute("UPDATE fence SET token = 1000000");
            List<Long> before = tokens(sql);
            b.await("no longer the primary");
            b.await("the database refused token");
            assertEquals(before.stream().sorted().toList(), tokens(sql));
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
