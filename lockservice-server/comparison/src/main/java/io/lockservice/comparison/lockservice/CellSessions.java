package io.lockservice.comparison.lockservice;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.comparison.system.SessionGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Many sessions of a few clients. */
record CellSessions(List<LockServiceClient> clients, List<Session> sessions) implements SessionGroup {
    static CellSessions open(IntFunction<LockServiceClient> connect, int count, Duration lease)
            throws ExecutionException, InterruptedException {
        List<LockServiceClient> clients =
                IntStream.range(0, CLIENTS).mapToObj(connect).toList();
        SessionOptions options = SessionOptions.named("session").withLeaseMs(lease.toMillis());
        return new CellSessions(
                clients,
                SessionGroup.open(
                        count,
                        i -> clients.get(i % CLIENTS).openSession(options).toCompletionStage()));
    }

    @Override
    public int lost() {
        return (int) sessions.stream().filter(each -> !each.isSafe()).count();
    }

    @Override
    public void close() {
        clients.forEach(LockServiceClient::close);
    }
}
