package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code --json}, commands print what the cell has sent, also the fields and events that only a newer cell has. */
class NewerCellTest {
    /** The last column is what the command prints, if that is not the whole reply. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            status                | {"new":1,"replicas":[{"id":1,"new":[2]}]}                         |
            members list          | {"replicas":[{"id":1,"new":[2]}]}                                 |
            whoami                | {"principal":"a","new":{}}                                        |
            stat /ls/local/a      | {"name":"/ls/c/a","instance":1,"kind":"link","new":1}             |
            acl show /ls/local/a  | {"read":null,"new":"x"}                                           |
            locks --sort held     | {"locks":[{"name":"a","holders":[{"mode":"new"}],"new":1}]}       |
            sessions              | {"sessions":[{"session":"s","new":1}]}                            |
            sessions s            | {"session":"s","new":[1]}                                         |
            services              | {"services":[{"up":1,"new":1}],"revision":1}                      | {"services":[{"up":1,"new":1}]}
            resolve web --tag a   | {"instances":[{"tags":["a"],"new":1},{}],"revision":1,"new":2}    | {"instances":[{"tags":["a"],"new":1}],"revision":1,"new":2}
            ls /ls/local/a        | {"name":"/ls/c/a","instance":1,"new":1}                           | {"children":[{"name":"/ls/c/a","instance":1,"new":1}]}
            watch /ls/c --count 1 | {"events":[{"revision":1,"type":"new","new":1}],"revision":1}     | {"revision":1,"type":"new","new":1}
            """)
    void jsonIsPrintedUnchanged(String command, String reply, @Nullable String printed) throws IOException {
        HttpServer replica = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        replica.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Lockservice-Replica", "1");
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/v1/channel") ? 404 : 200, 0);
            exchange.getResponseBody().write(reply.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        replica.start();
        try {
            String line = command + " --json --timeout 60 --cell http://127.0.0.1:"
                    + replica.getAddress().getPort();
            assertEquals(
                    printed == null ? reply : printed,
                    Ran.with(Map.of(), "", line.split(" ")).done().out().strip());
        } finally {
            replica.stop(0);
        }
    }
}
