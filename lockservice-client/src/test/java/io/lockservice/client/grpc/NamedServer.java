package io.lockservice.client.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

/** A real gRPC server that answers with its name. It answers the request {@code hold} only when the test says so. */
final class NamedServer {
    static final MethodDescriptor<String, String> WHO = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Names/Who")
            .build();

    /** Completes with what answers the held call. */
    final CompletableFuture<Runnable> held = new CompletableFuture<>();

    private final String name;
    private final Server server;

    NamedServer(String name) throws IOException {
        this.name = name;
        this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder("test.Names")
                        .addMethod(WHO, ServerCalls.asyncUnaryCall(this::answer))
                        .build())
                .build()
                .start();
    }

    int port() {
        return server.getPort();
    }

    /** Breaks its connections and calls. */
    void kill() throws InterruptedException {
        server.shutdownNow().awaitTermination();
    }

    private void answer(String request, StreamObserver<String> reply) {
        Runnable answer = () -> {
            reply.onNext(name);
            reply.onCompleted();
        };
        if (request.equals("hold")) {
            held.complete(answer);
        } else {
            answer.run();
        }
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
