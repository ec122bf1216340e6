package io.lockservice.server.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All clients come back at once after a change of leader, each on a connection of its own. */
final class ReturningClientsTest extends ContractTest {
    private static final int CLIENTS = 300;

    @Test
    @Tag("slow")
    void allKeepTheirSessionsAndLocks() {
        String directory = unique("returning");
        List<String> sessions = atOnce(client -> begin("POST", "/v1/sessions", "{\"leaseMs\":600000}")).stream()
                .map(opened -> opened.json().getString("session"))
                .toList();
        IntFunction<CompletableFuture<Answer>> acquire =
                client -> begin("PUT", lock(directory + "/" + client), "{}", as(sessions.get(client)));
        atOnce(acquire);

        moveLeader();

        atOnce(client -> begin("POST", session(sessions.get(client)) + "/keepalive", "{\"waitMs\":0}"));
        List<Answer> locks = atOnce(client -> begin("GET", lock(directory + "/" + client), ""));
        assertEquals(
                sessions,
                locks.stream()
                        .map(lock -> lock.list("holders").get(0).getString("session"))
                        .toList());
    }

    private static List<Answer> atOnce(IntFunction<CompletableFuture<Answer>> request) {
        List<CompletableFuture<Answer>> begun =
                IntStream.range(0, CLIENTS).mapToObj(request).toList();
        List<Answer> answers = begun.stream().map(Waiting::result).toList();
        answers.forEach(answer -> assertEquals(2, answer.status() / 100, answer.text()));
        return answers;
    }
}
