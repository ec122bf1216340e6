package io.lockservice;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hears of a client's calls and of its connection, for metrics, traces and health reports. The client logs what an observer throws. */
public interface CellObserver {
    /**
     * A call begins. This method runs on the caller's thread, so it sees the caller's trace. It must not block.
     *
     * @param call the name of the blocking method, such as {@code lock} or {@code commit}, also for {@link LockService#async()}
     * @param name the lock, file or service, as the caller gave it; empty if there is none
     * @return an action for the end of the call. It gets the failure, or null after a success
     */
    default Consumer<@Nullable Throwable> started(String call, String name) {
        return failure -> {};
    }

    /**
     * The cell answers, or no replica does. Calls come as for {@link LockService#watch}, from the time when the client knows. It learns
     * only from its own requests, which a lock, a watch or a registration sends all the time.
     */
    default void connected(boolean isConnected) {}
}
