package io.lockservice.client.lock;

import io.lockservice.client.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The actors of a session's threads that block for locks. The cell must count as an actor's only what its thread still holds, or it
 * refuses harmless waits. But a grant keeps its actor until the cell has the release, which for a reader may be long after its thread has
 * finished. So a thread continues as a new actor while the cell may have such a grant. Thread-safe.
 */
final class ThreadActors {
    /** Only threads that hold a lock. */
    private final Map<Thread, Actor> actors = new HashMap<>();

    private static final class Actor {
        final String name = LockOptions.exclusive().withOwnActor().actor();
        final List<HeldLock> locks = new ArrayList<>();
    }

    /** Blocks for the lock that {@code request} asks for with the name of this thread's actor. */
    HeldLock await(Loop loop, Function<String, LockRequest> request) throws InterruptedException {
        Thread thread = Thread.currentThread();
        Actor actor = actorOf(thread);
        HeldLock lock = request.apply(actor.name).await();
        synchronized (this) {
            actor.locks.add(lock);
            actors.put(thread, actor);
        }
        loop.execute(() -> lock.atEnd(() -> forgetIfIdle(thread, actor)));
        return lock;
    }

    private synchronized Actor actorOf(Thread thread) {
        Actor actor = actors.get(thread);
        if (actor == null) {
            return new Actor();
        }
        actor.locks.removeIf(HeldLock::isGoneFromCell);
        return actor.locks.stream().anyMatch(HeldLock::isOver) ? new Actor() : actor;
    }

    private synchronized void forgetIfIdle(Thread thread, Actor actor) {
        if (actor.locks.stream().allMatch(HeldLock::isOver)) {
            actors.remove(thread, actor);
        }
    }
}
