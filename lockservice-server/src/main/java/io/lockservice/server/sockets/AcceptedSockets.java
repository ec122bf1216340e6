package io.lockservice.server.sockets;

import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the sockets of all ports for clients together. The ports' own limits miss the sockets that are in a handshake, wait for a busy
 * replica, or are closing.
 *
 * <p>Threading: any thread.
 */
public final class AcceptedSockets {
    /** The replicas of one process share its file descriptors. */
    public static final AcceptedSockets OF_PROCESS = new AcceptedSockets(FileBudget.OF_PROCESS.sockets());

    private static final long SWEEP_NANOS = 1_000_000_000;

    private final int most;
    private final Set<Channel> open = ConcurrentHashMap.newKeySet();
    private long sweptNanos = System.nanoTime();

    /** Allows {@code most} sockets at a time. */
    public AcceptedSockets(int most) {
        this.most = most;
    }

    /** Counts a new socket until it closes. Returns false if there are too many; then close it. */
    public synchronized boolean admit(Channel socket) {
        if (System.nanoTime() - sweptNanos > SWEEP_NANOS) {
            // Netty notifies no listener if it closes a socket that has no loop yet.
            open.removeIf(each -> !each.isOpen());
            sweptNanos = System.nanoTime();
        }
        if (open.size() >= most) {
            return false;
        }
        open.add(socket);
        socket.closeFuture().addListener(_ -> open.remove(socket));
        return true;
    }
}
