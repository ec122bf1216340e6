package io.lockservice.client.internal.libraries;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.registry.Balancer;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.vertx.ServiceAddress;
import io.lockservice.client.vertx.ServiceResolver;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** An application with its own Vert.x. A verticle connects a client, and the application calls a service by its name. */
public final class VertxProgram implements BiFunction<String[], String, String> {
    /** Returns the answer of the service. */
    @Override
    public String apply(String[] urls, String threadingModel) {
        Vertx vertx = Vertx.vertx();
        CompletableFuture<LockServiceClient> connected = new CompletableFuture<>();
        vertx.deployVerticle(
                        context -> Future.succeededFuture(connected.complete(
                                LockServiceClient.connect(ClientOptions.of(urls).vertx(vertx)))),
                        new DeploymentOptions().setThreadingModel(ThreadingModel.valueOf(threadingModel)))
                .await();
        try (LockServiceClient client = connected.join();
                NameRegistry registry = NameRegistry.of(client, "shop")) {
            int port = vertx.createHttpServer()
                    .requestHandler(request -> request.response().end("hello, " + request.getHeader("Host")))
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort();
            registry.register("greeter", "a", Instance.at("127.0.0.1", port))
                    .registered()
                    .await();
            HttpClient http = vertx.httpClientBuilder()
                    .withAddressResolver(ServiceResolver.of(registry))
                    .withLoadBalancer(ServiceResolver.balancing(Balancer.roundRobin()))
                    .build();
            // The call of the released manual. Most servers refuse it if it has no Host header.
            if (call(http, new RequestOptions().setServer(ServiceAddress.of("greeter")))
                    .endsWith("null")) {
                return "no Host header";
            }
            return call(http, ServiceAddress.of("greeter").request());
        } finally {
            vertx.close().await();
        }
    }

    private static String call(HttpClient http, RequestOptions options) {
        return http.request(options)
                .compose(request -> request.send().compose(HttpClientResponse::body))
                .await()
                .toString();
    }
}
