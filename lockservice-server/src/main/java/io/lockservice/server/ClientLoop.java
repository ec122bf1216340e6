package io.lockservice.server;

import static io.lockservice.settings.Setting.VERTX_EVENT_LOOPS;

import io.lockservice.server.bus.ReplicaBus;
import io.lockservice.server.driver.CallsFromOtherLoop;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.settings.Settings;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import org.jspecify.annotations.Nullable;

/**
 * The event loop that serves clients: HTTP, channels, DNS, and the view of services. With few cores that is the replica's own
 * loop, because each request would otherwise wake two more threads.
 *
 * @param replica the replica, with callbacks on this loop
 * @param own the Vert.x instance of a separate loop, or null. It is separate too, because a single instance would spread the
 *     connections of the event bus over both loops, and heartbeats would wait for clients again
 */
record ClientLoop(
        Context context, ReplicaCalls replica, @Nullable Vertx own) {
    /** The loop that the settings ask for. */
    static ClientLoop open(Settings settings, ReplicaBus bus, ReplicaCalls replica) {
        if (settings.get(VERTX_EVENT_LOOPS) == 1) {
            return new ClientLoop(bus.context(), replica, null);
        }
        Vertx own = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(true));
        Context context = own.getOrCreateContext();
        return new ClientLoop(context, new CallsFromOtherLoop(replica, context), own);
    }

    Vertx vertx() {
        return context.owner();
    }

    /** Ends the loop if it is a separate one. */
    Future<Void> close() {
        return own == null ? Future.succeededFuture() : own.close();
    }
}
