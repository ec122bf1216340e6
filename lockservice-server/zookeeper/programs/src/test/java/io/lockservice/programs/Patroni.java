package io.lockservice.programs;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Two PostgreSQL servers, each with its Patroni. The primary leads, and the other server is its synchronous standby. */
final class Patroni implements Program {
    /** Debian has a directory here for each version of PostgreSQL. */
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    private final Loopback rest = Loopback.freeFor(NODES);
    private final Loopback postgres = Loopback.freeFor(NODES);
    private final Processes patronis;
    private final String cell;

    Patroni(Path directory, String cell) {
        this.patronis = new Processes(directory, "patroni");
        this.cell = cell;
    }

    /** Patroni's default. */
    @Override
    public Duration sessionTimeout() {
        return Duration.ofSeconds(30);
    }

    @Override
    public List<String> lastingZnodes() {
        return List.of("/service/db/leader");
    }

    @Override
    public void start(int node) throws IOException {
        List<String> command = new ArrayList<>();
        // PostgreSQL refuses to run as root.
        if (System.getProperty("user.name").equals("root")) {
            Path home = patronis.home(node);
            Files.setPosixFilePermissions(home.resolve(".."), PosixFilePermissions.fromString("rwx--x--x"));
            Files.setOwner(
                    home, home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--reset-env"));
        }
        command.addAll(List.of("patroni", patronis.file(node, "patroni.yml", config(node))));
        patronis.start(node, command);
    }

    private String config(int node) throws IOException {
        return """
                scope: db
                name: node%1$d
                zookeeper: {hosts: '%2$s'}
                restapi: {listen: '%3$s', connect_address: '%3$s'}
                bootstrap:
                  dcs:
                    loop_wait: 5
                    synchronous_mode: true
                    postgresql: {use_pg_rewind: true}
                  initdb: [data-checksums, no-sync, {encoding: UTF8}, {locale: C}, {auth: trust}]
                postgresql:
                  listen: '%4$s'
                  connect_address: '%4$s'
                  bin_dir: %5$s/bin
                  data_dir: %6$s/data
                  pgpass: %6$s/pgpass
                  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
                  parameters: {unix_socket_directories: '', shared_buffers: 16MB}
                """.formatted(node, cell, rest.address(node), postgres.address(node), installed(), patronis.home(node));
    }

    private static Path installed() throws IOException {
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            return versions.filter(each -> Files.exists(each.resolve("bin/postgres")))
                    .max(Path::compareTo)
                    .orElseThrow(() -> new IOException("no server is in " + VERSIONS + ": install postgresql"));
        }
    }

    /** Patroni detaches PostgreSQL from itself, so that server is found by its file. */
    @Override
    public void kill(int node) {
        if (!patronis.running().contains(node)) {
            return;
        }
        patronis.kill(node);
        try {
            Path file = patronis.home(node).resolve("data/postmaster.pid");
            if (Files.exists(file)) {
                // The id may be an old one, which another process has now.
                String data = file.resolveSibling("").toString();
                ProcessHandle.of(Long.parseLong(Files.readAllLines(file).get(0)))
                        .filter(process ->
                                process.info().commandLine().orElse("").contains(data))
                        .ifPresent(Programs::killFamily);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void prepare() throws SQLException {
        onPrimary("CREATE TABLE IF NOT EXISTS numbers (n bigint)");
    }

    @Override
    public boolean leads(int node) throws IOException, InterruptedException {
        return List.of("master", "primary")
                .contains(rest.get(node, "/patroni").path("role").asText());
    }

    /** Both must say so, because Patroni promotes only the standby that is named in the cell. */
    @Override
    public boolean isInSync() throws IOException, InterruptedException {
        int primary = leads(1) ? 1 : 2;
        JsonNode standbys = rest.get(primary, "/patroni").path("replication");
        return standbys.findValuesAsText("sync_state").contains("sync")
                && rest.get(primary, "/cluster").findValuesAsText("role").contains("sync_standby");
    }

    @Override
    public void write(long number) throws SQLException {
        onPrimary("INSERT INTO numbers VALUES (" + number + ")");
    }

    /** Changes a setting of PostgreSQL at one Patroni. Each Patroni reads it from the cell, and gives it to its server. */
    @Override
    public void administer(String name) {
        String change = "{\"postgresql\": {\"parameters\": {\"test.step\": \"" + name + "\"}}}";
        int any = patronis.running().iterator().next();
        Waiting.await("Patroni takes the setting")
                .ignoreExceptions()
                .untilAsserted(() -> rest.send(any, "PATCH", "/config", change));
        for (int node : patronis.running()) {
            Waiting.await("server " + node + " has the setting")
                    .ignoreExceptions()
                    .until(() -> column(node, "SHOW test.step").equals(List.of(name)));
        }
    }

    @Override
    public List<Long> read(int node) throws SQLException {
        return column(node, "SELECT n FROM numbers").stream().map(Long::valueOf).toList();
    }

    private void onPrimary(String sql) throws SQLException {
        try (Connection connection = connect(NODES, "primary");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> column(int node, String sql) throws SQLException {
        try (Connection connection = connect(List.of(node), "any");
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    private Connection connect(List<Integer> nodes, String role) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + postgres.addresses(nodes)
                + "/postgres?user=postgres&sslmode=disable&socketTimeout=15&targetServerType=" + role);
    }

    @Override
    public void close() {
        NODES.forEach(this::kill);
    }
}
