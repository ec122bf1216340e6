package io.lockservice.example.primary;

import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.h2.tools.Server;

/** One of several programs is elected primary, and writes invoices. The database refuses a primary that was replaced. */
public final class Primary {
    private static final String DATABASE =
            System.getenv().getOrDefault("DATABASE_URL", "jdbc:h2:tcp://127.0.0.1:7392/mem:invoices;USER=billing");

    private final String name;

    private Primary(String name) {
        this.name = name;
    }

    static void main(String[] arguments) throws Exception {
        if (arguments.length != 1) {
            System.err.println("usage: primary.jar database | NAME");
            System.exit(2);
        }
        if (arguments[0].equals("database")) {
            startDatabase();
            new CountDownLatch(1).await();
        } else {
            new Primary(arguments[0]).campaign();
        }
    }

    private void campaign() throws SQLException, InterruptedException {
        LockService cell =
                LockService.builder().name(name).lease(Duration.ofSeconds(5)).connect();
        // After Ctrl-C the next primary starts at once. After kill -9 it starts when the lease has ended.
        Runtime.getRuntime().addShutdownHook(new Thread(cell::close));
        IO.println(name + " is a candidate");
        // If the database fails, this program hands over and is a candidate again.
        cell.elect("/ls/local/examples/primary", this::lead, LockOption.retryOnError());
    }

    private void lead(Hold hold) throws SQLException, InterruptedException {
        IO.println(name + " is the primary, with token " + hold.token());
        try (Connection database = DriverManager.getConnection(DATABASE)) {
            database.setAutoCommit(false);
            do {
                // The process may be paused right here, for longer than its lease. So the database has to check too.
                writeInvoice(database, hold.token());
                IO.println(name + " wrote an invoice with token " + hold.token());
            } while (!hold.waitLost(Duration.ofMillis(500)));
        } finally {
            IO.println(name + " is no longer the primary");
        }
    }

    /** The update locks the row of the fence until the commit, so no newer primary can write between check and insert. */
    private void writeInvoice(Connection database, long token) throws SQLException {
        try (PreparedStatement fence = database.prepareStatement("UPDATE fence SET token = ? WHERE token <= ?");
                PreparedStatement insert =
                        database.prepareStatement("INSERT INTO invoice (author, token) VALUES (?, ?)")) {
            fence.setLong(1, token);
            fence.setLong(2, token);
            if (fence.executeUpdate() == 0) {
                database.rollback();
                throw new SQLException("the database refused token " + token + ", because it has seen a newer primary");
            }
            insert.setString(1, name);
            insert.setLong(2, token);
            insert.executeUpdate();
            database.commit();
        }
    }

    /** Stands for your database server. */
    private static void startDatabase() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        // An administrator of H2 can run any code, so nobody else may log in as one.
        String secret = UUID.randomUUID().toString();
        try (Connection database =
                        DriverManager.getConnection("jdbc:h2:mem:invoices;DB_CLOSE_DELAY=-1", "admin", secret);
                Statement statement = database.createStatement()) {
            statement.execute("CREATE TABLE fence (token BIGINT NOT NULL)");
            statement.execute("INSERT INTO fence VALUES (0)");
            statement.execute(
                    "CREATE TABLE invoice (id BIGINT GENERATED ALWAYS AS IDENTITY, author TEXT, token BIGINT)");
            statement.execute("CREATE USER billing PASSWORD ''");
            statement.execute("GRANT SELECT, INSERT, UPDATE ON fence, invoice TO billing");
        }
        String port = System.getenv().getOrDefault("DATABASE_PORT", "7392");
        Server server = Server.createTcpServer("-tcpPort", port).start();
        IO.println("the database is at jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:invoices;USER=billing");
    }
}
