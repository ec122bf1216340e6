package io.lockservice.server.checks;

import io.lockservice.api.Name;
import io.lockservice.replica.Message;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.share.FairLimiter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The health checks of one replica. Passes everything to their own event loop, whose thread starts with the first checked instance
 * or lookup.
 * Threading: any thread.
 */
public final class HealthChecks implements ServiceView.Follower {
    private final EventLoopGroup threads =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("checks"), NioIoHandler.newFactory());
    private final EventLoop loop = threads.next();
    private final Timeouts timeouts = new Timeouts(loop);
    private final Lookups lookups = new Lookups(loop, timeouts, Lookups::ofMachine);
    private final Checker checker;
    private volatile boolean hasHadWork;

    /**
     * Checks that may connect to the {@code allowed} networks. Without any, a leader still lets the other replicas check.
     *
     * @param connections divides the connections among the tenants. Each use holds its monitor
     * @param send sends a message to another replica, from any thread
     */
    public HealthChecks(
            ReplicaCalls replica, Networks allowed, FairLimiter connections, BiConsumer<Integer, Message> send) {
        checker = new Checker(
                loop, timeouts, lookups, replica, allowed, connections, send, new StatusWrites(replica, this::onLoop));
    }

    @Override
    public void changed(Map<Name, InstanceFiles> instances, boolean isAll) {
        if (hasHadWork || instances.values().stream().anyMatch(InstanceFiles::concernChecks)) {
            hasHadWork = true;
            onLoop(() -> checker.changed(instances, isAll));
        }
    }

    /** Takes those messages of another replica that are about checks. */
    public void received(int from, List<Message> messages) {
        for (Message message : messages) {
            if (message instanceof Message.OfChecks about) {
                onLoop(() -> checker.received(from, about));
            }
        }
    }

    /** Looks up a host as a check does, and completes on {@code context}. Empty if it has no address, or DNS is broken. */
    public Future<List<InetAddress>> addressesOf(String name, Context context) {
        Promise<List<InetAddress>> found = Promise.promise();
        onLoop(() -> lookups.find(name).onSuccess(addresses -> context.runOnContext(_ -> found.complete(addresses))));
        return found.future();
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException closed) {
            // The replica is stopping.
        }
    }

    /** How long the oldest attempt that is due has waited for its start, in nanoseconds. */
    public long lateNanos() {
        return checker.lateNanos();
    }

    /** Ends the checks, their connections and their thread. */
    public Future<Void> close() {
        onLoop(checker::stop);
        Promise<Void> closed = Promise.promise();
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).addListener(_ -> closed.complete());
        return closed.future();
    }
}
