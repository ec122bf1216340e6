package io.lockservice.server.checks;

import static io.lockservice.process.Capability.IPV6;
import static io.lockservice.process.Capability.MORE_LOOPBACK_ADDRESSES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import io.lockservice.process.Waiting;
import io.lockservice.server.checks.Lookups.Host;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Amount;
import io.lockservice.server.registry.HealthCheck.Kind;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.vertx.core.Promise;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Single attempts, against servers that the test plays itself. */
@Tag("long")
final class ProberTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";
    private static final ProbeResult NO_ANSWER = ProbeResult.unable("DNS gives no answer for the host");
    private static final int PATIENCE_MS = 30_000;

    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = threads.next();
    private final ScriptedDns dns = new ScriptedDns(loop);
    private final Timeouts timeouts = new Timeouts(loop);
    private final Prober prober = new Prober(
            loop, timeouts, new Lookups(loop, timeouts, dns::client), Networks.of(List.of("127.0.0.0/30", "::1")));
    private final List<ServerSocket> servers = new ArrayList<>();
    private int port;
    private long timeoutMs = PATIENCE_MS;
    private Map<String, String> headers = Map.of();
    private int share = Integer.MAX_VALUE;

    @AfterEach
    void stop() throws IOException {
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        for (ServerSocket each : servers) {
            each.close();
        }
    }

    /** All servers of a test have the same port. */
    private ServerSocket listen(String address) throws IOException {
        ServerSocket server = new ServerSocket(port, 50, InetAddress.getByName(address));
        servers.add(server);
        server.setSoTimeout(PATIENCE_MS);
        port = server.getLocalPort();
        return server;
    }

    private CompletableFuture<ProbeResult> probe(Host host, Kind kind) {
        HealthCheck check = HealthCheck.of(kind, "/health", each -> each == Amount.PORT ? port : timeoutMs);
        CompletableFuture<ProbeResult> outcome = new CompletableFuture<>();
        loop.execute(() -> prober.probe(host, check, headers, count -> count <= share)
                .onComplete(outcome::complete, outcome::completeExceptionally));
        return outcome.orTimeout(2 * PATIENCE_MS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<ProbeResult> probe(String host) {
        return probe(new Host(host), Kind.HTTP);
    }

    /** Returns the lines of the request. */
    private static List<String> answer(ServerSocket server, String reply) throws IOException {
        try (Socket socket = server.accept()) {
            List<String> request = read(socket);
            socket.getOutputStream().write(reply.getBytes(ISO_8859_1));
            return request;
        }
    }

    private static List<String> read(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.0 204||, ''",
        "HTTP/1.1 200 OK|Policy: LONG||, ''",
        "HTTP/1.1 200 LONG||, ''",
        "HTTP/1.1 100 Continue||HTTP/1.1 103 Early Hints|Link: </a>||HTTP/1.1 200 OK||, ''",
        "HTTP/1.1 103 Early Hints|Link: LONG||HTTP/1.1 200 OK||, the reply to the check is too long",
        "HTTP/1.1 102 Processing||HTTP/1.1 503 No||, the check got HTTP 503",
        "HTTP/1.1 101 Switching||, the check got HTTP 101",
        "HTTP/1.1 301 Moved|Location: /||, the check got HTTP 301",
        "HTTP/1.1 2000 OK||, 'the connection of the check failed, or the reply was not HTTP'",
        "HTTP/1.1 200 OK|, 'the connection of the check failed, or the reply was not HTTP'",
        "'', 'the connection of the check failed, or the reply was not HTTP'"
    })
    void theFinalStatusDecides(String reply, String reason) throws IOException {
        ServerSocket server = listen("127.0.0.1");
        CompletableFuture<ProbeResult> outcome = probe("127.0.0.1");
        answer(server, reply.replace("|", "\r\n").replace("LONG", "x".repeat(20_000)));
        assertEquals(reason, outcome.join().reason());
    }

    @Test
    @Needs(IPV6)
    void theRequestHasTheGivenHeadersAndAValidHost() throws IOException {
        ServerSocket server = listen("::1");
        CompletableFuture<ProbeResult> outcome = probe("::1");
        assertEquals(
                List.of("GET /health HTTP/1.1", "Host: [::1]:" + port, "User-Agent: lockservice-check"),
                answer(server, OK));
        assertEquals(ProbeResult.PASSED, outcome.join());

        headers = Map.of("host", "a.example", "Authorization", " Bearer t");
        outcome = probe("::1");
        assertEquals(
                List.of(
                        "Authorization: Bearer t",
                        "GET /health HTTP/1.1",
                        "User-Agent: lockservice-check",
                        "host: a.example"),
                answer(server, OK).stream().sorted().toList());
        assertEquals(ProbeResult.PASSED, outcome.join());

        assertEquals(
                "the address is neither an IP address nor a host name",
                probe("a\r\nX: y").join().reason());
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP", "HTTPS", "GRPC", "GRPCS"})
    void theTimeoutClosesTheConnection(Kind kind) throws IOException {
        ServerSocket server = listen("127.0.0.1");
        timeoutMs = 100;
        assertEquals(
                ProbeResult.unreached("the check got no reply within 100 ms"),
                probe(new Host("127.0.0.1"), kind).join());
        try (Socket socket = server.accept()) {
            // Without the loop, nothing can close the connection later.
            Semaphore resume = new Semaphore(0);
            loop.execute(resume::acquireUninterruptibly);
            try {
                socket.setSoTimeout(PATIENCE_MS);
                assertTrue(socket.getInputStream().readAllBytes().length > 0);
            } finally {
                resume.release();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        // Settings, and then empty frames of an unknown type.
        "GRPC, 000000040000000000, 000000550000000000, 200",
        // Frames of that type with 16 KiB each.
        "GRPC, 000000040000000000, 004000550000000000REST, 2",
        "HTTP, '', 0d0a, 200",
        "HTTP, '', 0d, 20000",
        // Records with the warning user_canceled.
        "HTTPS, '', 1503030002015a, 200"
    })
    void aReplyWithoutEndIsCutOff(Kind kind, String start, String repeated, int times) throws IOException {
        ServerSocket server = listen("127.0.0.1");
        CompletableFuture<ProbeResult> outcome = probe(new Host("127.0.0.1"), kind);
        try (Socket socket = server.accept()) {
            String reply =
                    start + repeated.replace("REST", "00".repeat(16 << 10)).repeat(times);
            socket.getOutputStream().write(HexFormat.of().parseHex(reply));
            assertEquals(ReplyLimit.TOO_LONG, outcome.join());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HTTPS, shop.example, shop.example, true",
        "HTTPS, storefront:8443, storefront, true",
        "GRPCS, storefront., storefront, true",
        "HTTPS, 127.0.0.1:8443, 127.0.0.1, false",
        "HTTPS, store_front, store_front, false"
    })
    void tlsAsksForTheHostIfItIsAName(Kind kind, String host, String name, boolean isSent) throws IOException {
        ServerSocket server = listen("127.0.0.1");
        headers = Map.of("Host", host);
        CompletableFuture<ProbeResult> outcome = probe(new Host("127.0.0.1"), kind);
        try (Socket socket = server.accept()) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(3);
            String hello = new String(in.readNBytes(in.readUnsignedShort()), ISO_8859_1);
            assertEquals(isSent, hello.contains(name));
        }
        assertEquals("the TLS handshake of the check failed", outcome.join().reason());
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "options edns0 ndots:0, 1", "options ndots:2|options ndots:5 rotate|# options ndots:3, 5"})
    void theSearchDomainsAreAlwaysTried(String resolvConf, int ndots) {
        assertEquals(ndots, Lookups.ndots(resolvConf.replace('|', '\n')));
    }

    @Test
    void aReplicaThatHasNotCheckedForLongForgetsTheAddresses() throws IOException {
        listen("127.0.0.1");
        dns.zone.put("web.test.", List.of("127.0.0.1"));
        Host web = known("web.test");
        assertEquals(ProbeResult.PASSED, probe(web, Kind.TCP).join());
        dns.zone.put("web.test.", ScriptedDns.BROKEN);
        loop.execute(() -> web.use(0));
        assertEquals(NO_ANSWER, probe(web, Kind.TCP).join());
    }

    @Test
    void anAnswerThatFailsAnInstanceCountsOnce() throws IOException {
        listen("127.0.0.1");
        int hosts = 0;
        for (List<String> answer : List.of(List.<String>of(), List.of("127.0.0.9"))) {
            for (List<String> fault : List.of(ScriptedDns.BROKEN, ScriptedDns.SILENT)) {
                String name = "web" + hosts++ + ".test.";
                dns.zone.put(name, answer);
                Host web = known(name);
                dns.zone.put(name, fault);
                assertEquals(NO_ANSWER, probe(web, Kind.TCP).join());
            }
        }
    }

    @Test
    void aStallOfTheLoopIsNoTimeout() throws Exception {
        CompletableFuture<Long> fired = new CompletableFuture<>();
        CompletableFuture<Long> resumed = new CompletableFuture<>();
        loop.execute(() -> {
            timeouts.after(100, Promise.promise().future(), () -> fired.complete(System.nanoTime()));
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, 300, TimeUnit.MILLISECONDS)
                    .join();
            resumed.complete(System.nanoTime());
        });
        assertTrue(fired.get(PATIENCE_MS, TimeUnit.MILLISECONDS) - resumed.join() >= TimeUnit.MILLISECONDS.toNanos(80));
    }

    @Test
    @Needs({IPV6, MORE_LOOPBACK_ADDRESSES})
    void everyAllowedAddressOfAHostIsTried() throws IOException {
        ServerSocket silent = listen("127.0.0.1");
        ServerSocket failing = listen("127.0.0.2");
        ServerSocket forbidden = listen("127.0.0.9");
        ServerSocket healthy = listen("::1");
        dns.zone.put("web.shop.test.", List.of("127.0.0.9", "127.0.0.1", "127.0.0.2", "::1"));
        Host web = known("web");
        CompletableFuture<ProbeResult> outcome = probe(web, Kind.HTTP);
        answer(failing, "HTTP/1.1 500 No\r\n\r\n");
        assertTrue(answer(healthy, OK).contains("Host: web:" + port));
        assertEquals(ProbeResult.PASSED, outcome.join());
        try (Socket socket = silent.accept()) {
            socket.setSoTimeout(PATIENCE_MS);
            assertTrue(socket.getInputStream().readAllBytes().length > 0, "it was tried, and is closed");
        }
        forbidden.setSoTimeout(1);
        assertThrows(SocketTimeoutException.class, forbidden::accept);

        share = 2;
        assertEquals(Prober.LATE, probe(web, Kind.HTTP).join());
    }

    /** Makes no connection. A slow machine may need more than one attempt for the first answer. */
    private Host known(String name) {
        Host host = new Host(name);
        share = 0;
        Waiting.until("the lookup ends", () -> !probe(host, Kind.TCP).join().equals(NO_ANSWER));
        share = Integer.MAX_VALUE;
        return host;
    }

    @Test
    void onlyAnAnswerOfDnsCountsAgainstAnInstance() throws IOException {
        listen("127.0.0.1");
        List<CompletableFuture<ProbeResult>> slow = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            dns.zone.put(i + ".slow.test.", ScriptedDns.SILENT);
            slow.add(probe(i + ".slow.test"));
        }
        dns.zone.put("web.test.", List.of("127.0.0.1"));
        Host web = known("web.test");
        slow.forEach(each -> assertEquals(NO_ANSWER, each.join()));

        for (List<String> fault : List.of(ScriptedDns.BROKEN, ScriptedDns.SILENT)) {
            dns.zone.put("web.test.", fault);
            web.doubt();
            assertEquals(ProbeResult.PASSED, probe(web, Kind.TCP).join());
        }
        assertEquals(
                ProbeResult.unreached("DNS does not know the host"),
                probe(known("gone.test"), Kind.TCP).join());
        assertEquals(ProbeResult.PASSED, probe(new Host("LocalHost."), Kind.TCP).join());
    }
}
