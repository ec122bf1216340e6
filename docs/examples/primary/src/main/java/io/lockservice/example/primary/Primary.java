package io.lockservice.example.primary;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

/** Callers send their invoices to the elected primary. The database rejects a primary that has been replaced. */
public final class Primary {
    private static final String DATABASE =
            System.getenv().getOrDefault("DATABASE_URL", "jdbc:h2:tcp://127.0.0.1:7392/mem:invoices;USER=billing");

    private volatile @Nullable Hold term;

    private Primary() {}

    static void main(String[] arguments) throws Exception {
        if (arguments.length != 1) {
            System.err.println("usage: primary.jar database | NAME");
            System.exit(2);
        } else if (arguments[0].equals("database")) {
            startDatabase();
        } else {
            new Primary().serve(arguments[0]);
        }
    }

    private void serve(String name) throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/invoices", request -> request.sendResponseHeaders(writeInvoice() ? 201 : 503, -1));
        server.start();
        LockService cell = LockService.builder().lease(Duration.ofSeconds(5)).connect();
        // After Ctrl-C, the next primary starts at once. After kill -9, it starts when the lease has expired.
        Runtime.getRuntime().addShutdownHook(new Thread(cell::close));
        Endpoint self = Endpoint.of(name, "127.0.0.1", server.getAddress().getPort());
        cell.elect("/ls/local/examples/primary", this::lead, LockOption.advertise(cell.register("billing", self)));
    }

    private void lead(Hold hold) throws InterruptedException {
        term = hold;
        IO.println("this process is the primary, with token " + hold.token());
        hold.waitLost();
    }

    /** The process may be paused right after its own check, so the database checks too. Its update locks the fence until the commit. */
    private boolean writeInvoice() throws IOException {
        Hold hold = term;
        if (hold == null || !hold.isHeld()) {
            return false;
        }
        try (Connection database = DriverManager.getConnection(DATABASE);
                Statement sql = database.createStatement()) {
            database.setAutoCommit(false);
            if (sql.executeUpdate("UPDATE fence SET token = " + hold.token() + " WHERE token <= " + hold.token())
                    == 0) {
                return false;
            }
            sql.executeUpdate("INSERT INTO invoice (token) VALUES (" + hold.token() + ")");
            database.commit();
            return true;
        } catch (SQLException failure) {
            throw new IOException(failure);
        }
    }

    /** Stands for your database server. */
    private static void startDatabase() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        // An administrator of H2 can run any code, so nobody else may log in as one.
        String secret = UUID.randomUUID().toString();
        try (Connection database =
                        DriverManager.getConnection("jdbc:h2:mem:invoices;DB_CLOSE_DELAY=-1", "admin", secret);
                Statement sql = database.createStatement()) {
            sql.execute("CREATE TABLE fence (token BIGINT NOT NULL) AS SELECT 0");
            sql.execute("CREATE TABLE invoice (id BIGINT GENERATED ALWAYS AS IDENTITY, token BIGINT)");
            sql.execute("CREATE USER billing PASSWORD ''; GRANT SELECT, INSERT, UPDATE ON fence, invoice TO billing");
        }
        String port = System.getenv().getOrDefault("DATABASE_PORT", "7392");
        Server server = Server.createTcpServer("-tcpPort", port).start();
        IO.println("the database is at jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:invoices;USER=billing");
    }
}
