package io.lockservice.server.checks;

import io.lockservice.api.Name;
import io.lockservice.replica.Message;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.ServiceView;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The health checks of one replica. Passes everything to their own event loop. Threading: any thread. */
public final class HealthChecks implements ServiceView.Follower {
    /** For lookups in DNS, which block. */
    private static final int WORKERS = 8;

    private final BiConsumer<Integer, Message> send;

    /** Null while the checks are off. */
    private final @Nullable Running running;

    private volatile boolean isClosed;

    private record Running(Context loop, Checker checker) {}

    /**
     * Starts the checks, unless no network is {@code allowed}. Blocks briefly. Call it outside of any event loop.
     *
     * @param send sends a message to another replica, from any thread
     */
    public HealthChecks(ReplicaCalls replica, Networks allowed, BiConsumer<Integer, Message> send) {
        this.send = send;
        if (allowed.isEmpty()) {
            running = null;
            return;
        }
        Context loop = Vertx.vertx(new VertxOptions()
                        .setEventLoopPoolSize(1)
                        .setWorkerPoolSize(WORKERS)
                        .setPreferNativeTransport(true)
                        .setFileSystemOptions(new FileSystemOptions()
                                .setClassPathResolvingEnabled(false)
                                .setFileCachingEnabled(false)))
                .getOrCreateContext();
        running = new Running(loop, new Checker(loop, replica, allowed, send));
    }

    @Override
    public void changed(Map<Name, InstanceFiles> instances, boolean isAll) {
        Running on = running;
        if (on != null && !isClosed) {
            on.loop().runOnContext(here -> on.checker().changed(instances, isAll));
        }
    }

    /** Takes those messages of another replica that are about checks. */
    public void received(int from, List<Message> messages) {
        Running on = running;
        for (Message message : messages) {
            if (on != null && !isClosed && message instanceof Message.OfChecks about) {
                on.loop().runOnContext(here -> on.checker().received(from, about));
            } else if (on == null && message instanceof Message.CheckAgain question) {
                send.accept(from, new Message.CheckedAgain(question.number(), false));
            }
        }
    }

    /** Ends the checks and their threads. */
    public Future<Void> close() {
        isClosed = true;
        return running == null
                ? Future.succeededFuture()
                : running.loop().owner().close();
    }
}
