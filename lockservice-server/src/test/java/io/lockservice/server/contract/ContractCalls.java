package io.lockservice.server.contract;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.description.DescribedReply;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Sends each request to the next replica of a cell, because the contract holds at every one. */
public final class ContractCalls {
    /** Less than the longest wait of a request. So a test fails if only the end of that wait brings the answer. */
    private static final long TIMEOUT_SECONDS = 30;

    private final LocalCell cell;
    private final AtomicInteger next = new AtomicInteger();

    ContractCalls(LocalCell cell) {
        this.cell = cell;
    }

    /** Sends a request to the next replica and does not wait for the answer. */
    public CompletableFuture<Answer> begin(String method, String target, byte[] body, String... headers) {
        return begin(Math.floorMod(next.getAndIncrement(), ContractTest.REPLICAS) + 1, method, target, body, headers);
    }

    /**
     * Sends a request to the replica with this id and does not wait for the answer, which must be as {@code openapi.yaml}
     * describes it.
     */
    public CompletableFuture<Answer> begin(int replica, String method, String target, byte[] body, String... headers) {
        return cell.begin(BodyHandlers.ofByteArray(), replica, method, target, body, split(headers))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(response -> {
                    Answer answer = Answer.of(response);
                    DescribedReply.check(method, target, answer.status(), answer.headers(), answer.body());
                    return answer;
                });
    }

    /** Opens a stream of events at the replica with this id. */
    public EventReader stream(int replica, String target, String... headers) {
        return new EventReader(Waiting.result(
                cell.begin(BodyHandlers.ofInputStream(), replica, "GET", target, new byte[0], split(headers))));
    }

    private static String[] split(String[] headers) {
        return Stream.of(headers)
                .flatMap(each -> Stream.of(each.split(": ", 2)))
                .toArray(String[]::new);
    }
}
