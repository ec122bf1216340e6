package io.lockservice.comparison.result;

import java.util.List;

/** What servers and clients of lockservice spend CPU time on. A sample of the profiler belongs to the first kind that fits. */
public enum Cost {
    COMPILERS(Figure.COMPILERS_PERCENT, "CompileBroker::compiler_thread_loop"),
    COLLECTOR(Figure.COLLECTOR_PERCENT, "GangWorker::", "WorkerThread::", "ConcurrentGCThread::", "VMThread::run"),
    CHECKPOINTS(Figure.CHECKPOINTS_PERCENT, "/storage/checkpoint/"),
    DISK(Figure.DISK_PERCENT, "fdatasync", "fsync", "pwrite", "pread"),
    SOCKETS(Figure.SOCKETS_PERCENT, "Socket.send", "Socket.recv", "FileDescriptor.write", "SocketDispatcher."),
    WAKING(Figure.WAKING_PERCENT, "Native.epollWait", "Native.eventFd", "EPoll.wait", "Unsafe.park", "Unsafe.unpark"),
    /** Everything else that a client does. */
    CLIENT(Figure.CLIENT_PERCENT),
    REPLICA(Figure.REPLICA_PERCENT, "/replica/Replica."),
    /** Everything else: mostly HTTP, JSON, the event bus and Netty. */
    SERVER(Figure.SERVER_PERCENT);

    private final Figure figure;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> frames;

    Cost(Figure figure, String... frames) {
        this.figure = figure;
        this.frames = List.of(frames);
    }

    /** The kind of a sample with these frames. */
    public static Cost of(String stack, boolean isOfClient) {
        for (Cost each : values()) {
            if (each == CLIENT ? isOfClient : each.frames.stream().anyMatch(stack::contains)) {
                return each;
            }
        }
        return SERVER;
    }

    /** The figure for its share of all samples. */
    public Figure figure() {
        return figure;
    }
}
