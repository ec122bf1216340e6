package io.lockservice.client.cli.shell;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.Problems;
import io.lockservice.client.credentials.BearerToken;
import io.lockservice.client.credentials.RenewedFiles;
import io.lockservice.client.credentials.Tls;
import io.lockservice.client.credentials.TlsFailure;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Verdict;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Streams responses that are too long to keep in memory, or never end. The client's own calls read the whole response before
 * they return it.
 */
public final class CellStream {
    private static final int LONGEST_PROBLEM = 65_536;
    private static final long FIRST_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 2_000;
    private static final long LEADER_WAIT_MS = 3_000;

    private final Tls tls;
    private final BearerToken token;
    private final List<Address> addresses;
    private final Duration timeout;
    private final Loop loop;
    private int next;
    private boolean wasAccepted;

    /**
     * The body of a successful response.
     *
     * @param type its media type
     * @param length in bytes, or -1 if the response does not declare it
     */
    public record Body(String type, long length, InputStream bytes) {}

    /** Uses the cell and timeout in the shell's options, and the clock of {@code loop}. */
    public CellStream(Shell shell, Loop loop) {
        this.tls = shell.options().identity().tls(shell.console());
        this.token = shell.options().identity().token(shell.console());
        this.loop = loop;
        this.addresses = shell.addresses();
        this.timeout = Duration.ofMillis(shell.options().timeoutMs());
    }

    /**
     * Opens a stream at the first replica that provides one. Starts with the replica after the one used last. Retries all
     * replicas until the shell's timeout is over. Treats a 401 as the client's calls do: asks the other replicas, and waits for
     * a new token if the cell has accepted an earlier one.
     *
     * @param path the path with the query
     * @throws CommandFailure if no replica provides the stream in time
     */
    public InputStream open(String path, Map<String, String> headers) throws InterruptedException {
        HttpClient http = client();
        long endNanos = loop.elapsedNanos() + timeout.toNanos();
        Backoff pauses = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS, new Random());
        String last = "none";
        boolean isSecurity = false;
        NoLeaderException leaderless = null;
        LockServiceException refusal;
        int rounds = 0;
        do {
            TimeUnit.MILLISECONDS.sleep(pauses.delayMs(rounds));
            rounds++;
            refusal = null;
            for (int tried = 0; tried < addresses.size(); tried++) {
                next++;
                try {
                    return ask(http, request(path, headers), path, timeout).bytes();
                } catch (IOException e) {
                    if (e.getCause() instanceof NoLeaderException said) {
                        leaderless = said;
                    } else if (e.getCause() instanceof LockServiceException stranger) {
                        refusal = stranger;
                    }
                    last = replica() + ": " + TlsFailure.message(e);
                    isSecurity = TlsFailure.reason(e) != null;
                }
            }
        } while (loop.elapsedNanos() - endNanos < 0 && (refusal == null || (wasAccepted && token.isRenewable())));
        throw refusal != null
                ? refusal
                : leaderless != null
                        ? leaderless
                        : CommandFailure.unreachable(ExitStatus.unreachable("last attempt: " + last, isSecurity));
    }

    /** The replica that was asked last. */
    public Address replica() {
        return addresses.get((next - 1) % addresses.size());
    }

    /**
     * Asks the replica that {@link #open} has just found, once.
     *
     * @param patience how long the response may take to begin
     * @throws IOException if it is worth trying again
     */
    public Body openAtSameReplica(String path, Map<String, String> headers, Duration patience)
            throws IOException, InterruptedException {
        return ask(client(), request(path, headers), path, patience);
    }

    private Body ask(HttpClient http, HttpRequest request, String path, Duration patience)
            throws IOException, InterruptedException {
        HttpResponse<InputStream> answer = send(http, request, patience);
        Response response = response(answer, path);
        if (response.verdict(path) == Verdict.NOT_THE_CELL || !hasEnd(answer)) {
            throw Verdict.notTheCell(replica(), response);
        }
        if (response.verdict(path) == Verdict.DONE) {
            wasAccepted = true;
            return new Body(
                    answer.headers().firstValue("Content-Type").orElse(""),
                    response.number("Content-Length", -1),
                    new WatchedStream(answer.body(), loop));
        }
        RuntimeException problem = Problems.of(response);
        if (Finality.of(problem) == Finality.UNAUTHENTICATED) {
            throw new IOException(problem.getMessage(), problem);
        }
        if (response.verdict(path) == Verdict.REFUSED) {
            throw problem;
        }
        boolean hasNoLeader = Problems.isCode(problem, ProblemCode.NO_LEADER);
        throw new IOException(
                problem.getMessage(),
                hasNoLeader
                        ? new NoLeaderException(ProblemCode.NO_LEADER.label(), ExitStatus.detail(problem), null)
                        : null);
    }

    /** The time limit is for the headers only. The body may take any time, as long as {@link WatchedStream} sees data. */
    private static HttpResponse<InputStream> send(HttpClient http, HttpRequest request, Duration patience)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<InputStream>> answer =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream());
        try {
            return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            answer.cancel(true);
            throw new HttpTimeoutException("request timed out");
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed.getCause());
        }
    }

    /**
     * Whether a complete response can be distinguished from a broken one. Replicas always declare the length or use chunks;
     * event streams have no end.
     */
    private static boolean hasEnd(HttpResponse<?> answer) {
        return answer.headers().firstValue("Content-Length").isPresent()
                || answer.headers().firstValue("Transfer-Encoding").isPresent()
                || answer.headers().firstValue("Content-Type").orElse("").startsWith("text/event-stream");
    }

    private HttpClient client() {
        // The command may run for months, and open the stream again with renewed files.
        tls.files().forEach(RenewedFiles::refresh);
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
        if (addresses.stream().anyMatch(Address::tls)) {
            builder.sslContext(tls.context());
        }
        return builder.build();
    }

    private HttpRequest request(String path, Map<String, String> headers) {
        token.files().forEach(RenewedFiles::refresh);
        String secret = token.next();
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(replica() + path));
        headers.forEach(builder::header);
        if (path.equals(Paths.CELL)) {
            // A replica without a leader must say so before this request times out.
            builder.header("Lockservice-Timeout-Ms", Long.toString(Math.min(LEADER_WAIT_MS, timeout.toMillis() / 2)));
        }
        if (secret != null && replica().isTrusted(addresses)) {
            builder.header("Authorization", secret);
        }
        return builder.build();
    }

    /**
     * Converts the response for {@link Verdict} and {@link Problems}. Reads the body of a refusal, but leaves that of a
     * stream unread.
     */
    private static Response response(HttpResponse<InputStream> answer, String path) throws IOException {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        answer.headers().map().forEach(headers::add);
        Response head = new Response(answer.statusCode(), headers, Buffer.buffer());
        if (head.verdict(path) == Verdict.DONE) {
            return head;
        }
        try (InputStream body = answer.body()) {
            // Do not read the body of a success that did not come from the cell: it may never end.
            return head.succeeded()
                    ? head
                    : new Response(answer.statusCode(), headers, Buffer.buffer(body.readNBytes(LONGEST_PROBLEM)));
        }
    }
}
