package io.lockservice.client.moments;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.fake.VirtualTime;
import io.lockservice.client.transport.Call;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Resource;
import io.lockservice.server.http.exchange.ServerContext;
import io.lockservice.server.http.exchange.TraceLog;
import io.lockservice.server.http.exchange.Waits;
import io.lockservice.server.http.resource.CellHistory;
import io.lockservice.server.http.resource.CellResource;
import io.lockservice.server.http.resource.EventsResource;
import io.lockservice.server.http.resource.FilesResource;
import io.lockservice.server.http.resource.HandlesResource;
import io.lockservice.server.http.resource.LocksResource;
import io.lockservice.server.http.resource.NodesResource;
import io.lockservice.server.http.resource.SequencersResource;
import io.lockservice.server.http.resource.ServicesResource;
import io.lockservice.server.http.resource.SessionsResource;
import io.lockservice.server.http.resource.TransactionsResource;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.security.Audit;
import io.lockservice.server.security.Callers;
import io.lockservice.server.security.Identity;
import io.lockservice.server.security.ReplicaQuotas;
import io.lockservice.settings.Settings;
import io.vertx.core.Context;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The server's HTTP resources in front of a replica, without sockets. */
final class CellHttp {
    private static final int MAX_BYTES = 1 << 18;

    private final Context loop;
    private final ServerContext server;
    private final Map<String, Resource> resources;
    private final Set<CellRequest> open = new LinkedHashSet<>();

    CellHttp(CellProcess replica, VirtualTime.Machine machine) {
        loop = VirtualContext.on(machine);
        server = new ServerContext(
                Cell.NAME,
                1,
                replica,
                MAX_BYTES,
                MAX_BYTES,
                new ReplicaQuotas(Settings.DEFAULT, machine::nanoTime, quota -> {}),
                (request, nanos) -> {},
                Audit.NONE,
                new TraceLog(machine::nanoTime, line -> {}),
                identity -> true,
                new Waits());
        ServiceView services = new ServiceView(replica.state(), loop);
        services.start();
        replica.afterEachStep(services::stepped);
        resources = Map.of(
                "sessions", new SessionsResource(Cell.NAME, id -> Optional.of(ClientFixture.A), replica),
                "locks", new LocksResource(Cell.NAME),
                "sequencers", new SequencersResource(),
                "files", new FilesResource(),
                "nodes", new NodesResource(),
                "handles", new HandlesResource(),
                "txn", new TransactionsResource(),
                "events", new EventsResource(),
                "services", new ServicesResource(services, Cell.NAME, Networks.NONE),
                "cell",
                        new CellResource(
                                Cell.NAME,
                                "test",
                                Callers.EVERYBODY,
                                Settings.DEFAULT,
                                new CellHistory(1, List::of),
                                replica::status));
    }

    CellRequest handle(String principal, Call call) {
        CellRequest request = new CellRequest(call, loop);
        open.add(request);
        request.answer().onComplete(ignored -> open.remove(request));
        Exchange exchange = new Exchange(request, server);
        exchange.by(new Identity(principal, false, Identity.Proof.TOKEN, Long.MAX_VALUE));
        exchange.guard(() -> {
            String resource = exchange.path().split("/", -1)[2];
            exchange.checkHeaders();
            exchange.resourceEndsAt(("/v1/" + resource).length());
            Objects.requireNonNull(resources.get(resource), resource).handle(exchange);
        });
        return request;
    }

    void closeConnections() {
        List.copyOf(open).forEach(CellRequest::leave);
    }
}
