package io.lockservice.client;

import io.lockservice.client.calls.SessionApi;
import io.lockservice.client.transport.Address;
import io.lockservice.spi.OpenClient;
import io.lockservice.spi.OpenClients;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Lets the test kits pause a client and expire its sessions.
 *
 * @hidden
 */
public record TestAccess(LockServiceClient client) implements OpenClient {
    /** Makes the client known to the test kits until it closes. */
    void publish(List<Address> addresses) {
        OpenClients.add(this, addresses.stream().map(Address::toString).toList());
        client.addCloser(() -> {
            OpenClients.remove(this);
            return Future.succeededFuture();
        });
    }

    @Override
    public void execute(Runnable task) {
        client.loop().execute(task);
    }

    @Override
    public List<String> sessions() {
        return client.sessions().stream().map(Session::id).toList();
    }

    @Override
    public CompletionStage<?> checkSessions() {
        return Future.join(client.sessions().stream()
                        .map(each ->
                                each.execute(SessionApi.getSession(each.id()).operation()))
                        .toList())
                .toCompletionStage();
    }
}
