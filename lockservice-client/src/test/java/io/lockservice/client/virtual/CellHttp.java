package io.lockservice.client.virtual;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.transport.Call;
import io.lockservice.server.http.HttpApi;
import io.lockservice.server.http.HttpMetrics;
import io.lockservice.server.http.HttpSettings;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.ServerContext;
import io.lockservice.server.http.exchange.TraceLog;
import io.lockservice.server.http.exchange.Waits;
import io.lockservice.server.http.route.RouteTable;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.security.Audit;
import io.lockservice.server.security.Callers;
import io.lockservice.server.security.HostNames;
import io.lockservice.server.security.Identity;
import io.lockservice.server.security.ReplicaQuotas;
import io.lockservice.settings.Settings;
import io.vertx.core.Context;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The server's HTTP resources in front of a replica, without sockets. */
final class CellHttp {
    private static final int MAX_BYTES = 1 << 18;
    private static final URI ADDRESS = URI.create(ClientFixture.A);
    private static final HttpMetrics NO_METRICS = (HttpMetrics) Proxy.newProxyInstance(
            HttpMetrics.class.getClassLoader(), new Class<?>[] {HttpMetrics.class}, (proxy, method, arguments) -> null);

    private final Context loop;
    private final ServerContext server;
    private final RouteTable routes;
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
        HttpSettings settings = new HttpSettings(
                Cell.NAME,
                1,
                "test",
                ADDRESS.getHost(),
                0,
                id -> Optional.of(new HttpSettings.Member(id, ADDRESS.getHost(), ADDRESS.getPort())),
                List.of(),
                HostNames.ALL,
                Settings.DEFAULT,
                HttpSettings.Timeouts.DEFAULT,
                null,
                Callers.EVERYBODY,
                Audit.NONE,
                Networks.NONE);
        routes = new HttpApi(settings, replica, NO_METRICS, services).routes();
    }

    CellRequest handle(String principal, Call call) {
        CellRequest request = new CellRequest(call, loop);
        open.add(request);
        request.answer().onComplete(ignored -> open.remove(request));
        Exchange exchange = new Exchange(request, server, routes.find(request.method(), request.target()));
        exchange.by(new Identity(principal, false, Identity.Proof.TOKEN, Long.MAX_VALUE));
        exchange.guard(() -> exchange.route().handle(exchange));
        return request;
    }

    void closeConnections() {
        List.copyOf(open).forEach(CellRequest::leave);
    }
}
