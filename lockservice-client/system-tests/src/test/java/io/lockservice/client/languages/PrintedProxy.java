package io.lockservice.client.languages;

import static io.lockservice.process.Waiting.await;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import io.lockservice.server.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** A proxy with the configuration that the manual prints for it. Only the addresses differ. */
public enum PrintedProxy {
    HAPROXY("HAProxy", "haproxy"),
    NGINX("nginx", "nginx-light"),
    CADDY("Caddy", "caddy"),
    TRAEFIK("Traefik", "traefik of conda-forge");

    @SuppressWarnings("InlineFormatString") // The template is too long to inline.
    private static final String AROUND_NGINX = """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
                access_log off;
                client_body_temp_path a; proxy_temp_path b; fastcgi_temp_path c; uwsgi_temp_path d; scgi_temp_path e;
                %s
            }""";

    private final String heading;
    private final String debianPackage;

    /** A proxy that serves at {@code url}. */
    public record Running(PrintedProxy proxy, String url, Process process) implements AutoCloseable {
        @Override
        public void close() {
            Programs.kill(process);
        }
    }

    PrintedProxy(String heading, String debianPackage) {
        this.heading = heading;
        this.debianPackage = debianPackage;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Starts the proxy with its files in {@code directory}, and waits until it passes requests on. */
    public Running start(CellProcesses cell, Path directory) throws IOException {
        Running running = start(printed(cell), "http", directory);
        await(this + " serves").ignoreException(ConnectException.class).until(() -> serves(running));
        return running;
    }

    /** Starts HAProxy with the manual's changes for a cell with HTTPS. It listens a moment later. */
    public static Running startPassingTcp(CellProcesses cell, Path directory, Path authority) throws IOException {
        String checks = "default-server check-ssl ca-file " + authority + " inter 5s fastinter 2s";
        return HAPROXY.start(
                HAPROXY.printed(cell).replace("mode http", "mode tcp").replace("default-server", checks),
                "https",
                directory);
    }

    private Running start(String printed, String scheme, Path directory) throws IOException {
        int port = FreePorts.take(1).get(0);
        String address = "127.0.0.1:" + port;
        // Traefik knows the format by the ending.
        Path file = directory.resolve(this + (this == TRAEFIK ? ".yaml" : ".conf"));
        Files.writeString(
                file,
                switch (this) {
                    case HAPROXY -> printed.replace(":8090", address);
                    case NGINX -> AROUND_NGINX.formatted(printed.replace("8081", address));
                    case CADDY ->
                        "{\nadmin off\ndefault_bind 127.0.0.1\n}\n" + printed.replace("8091", Integer.toString(port));
                    case TRAEFIK -> printed;
                });
        String program = Programs.require(toString(), debianPackage).toString();
        ProcessBuilder builder = new ProcessBuilder(
                switch (this) {
                    case HAPROXY -> List.of(program, "-f", file.toString());
                    case NGINX -> List.of(program, "-p", directory.toString(), "-c", file.toString(), "-e", "stderr");
                    case CADDY -> List.of(program, "run", "--adapter", "caddyfile", "--config", file.toString());
                    case TRAEFIK ->
                        List.of(
                                program,
                                "--global.checkNewVersion=false",
                                "--entryPoints.web.address=" + address,
                                "--providers.file.filename=" + file);
                });
        // Caddy saves its configuration there.
        builder.environment().put("HOME", directory.toString());
        return new Running(this, scheme + "://" + address, Programs.start(builder, directory.resolve(this + ".log")));
    }

    private String printed(CellProcesses cell) throws IOException {
        String section =
                Files.readString(Path.of("../../docs/running/proxy.md")).split("\n## " + heading + "\n", -1)[1];
        String printed = section.split("```.*\n", -1)[1];
        for (int id : CellProcesses.ALL) {
            printed =
                    printed.replace("10.77.0." + id + ":7301", cell.uri(id, "").getAuthority());
        }
        return printed;
    }

    private static boolean serves(Running running) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create(running.url() + "/health/ready").toURL().openConnection();
        try {
            return request.getResponseCode() == 200;
        } finally {
            request.disconnect();
        }
    }
}
