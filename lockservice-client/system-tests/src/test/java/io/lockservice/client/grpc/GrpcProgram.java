package io.lockservice.client.grpc;

import static io.lockservice.process.Waiting.until;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import java.util.concurrent.Callable;

/** Calls an instance by gRPC until it has left. Returns the first answer and the last. */
public final class GrpcProgram implements Callable<String> {
    private final String[] urls;

    public GrpcProgram(String[] urls) {
        this.urls = urls.clone();
    }

    @Override
    public String call() throws Exception {
        try (LockServiceClient client = LockServiceClient.connect(urls);
                NameRegistry registry = NameRegistry.of(client, "caller")) {
            NameResolverRegistry.getDefaultRegistry().register(LockServiceNameResolverProvider.of(registry));
            NamedServer server = new NamedServer("a");
            Registration registration = registry.register("rpc", "a", Instance.at("127.0.0.1", server.port()));
            registration.registered().await();
            ManagedChannel channel = Grpc.newChannelBuilder("lockservice:///rpc", InsecureChannelCredentials.create())
                    .defaultLoadBalancingPolicy("round_robin")
                    .build();
            try {
                String first = ask(channel);
                registration.deregister().await();
                return first + ", then "
                        + until("the instance has left", () -> ask(channel), last -> last.endsWith("is up"));
            } finally {
                channel.shutdownNow();
                server.kill();
            }
        }
    }

    private static String ask(ManagedChannel channel) {
        try {
            return ClientCalls.blockingUnaryCall(channel, NamedServer.WHO, CallOptions.DEFAULT, "");
        } catch (StatusRuntimeException failed) {
            return String.valueOf(failed.getMessage());
        }
    }
}
