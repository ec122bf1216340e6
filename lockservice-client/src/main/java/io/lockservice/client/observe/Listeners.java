package io.lockservice.client.observe;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The listeners of one object, in the order in which they were added. If one throws, that is logged and the others are still
 * called. Thread-safe.
 *
 * @param <L> the type of the listeners
 *
 * @hidden
 */
public final class Listeners<L> {
    private final String description;
    private final CopyOnWriteArrayList<L> all = new CopyOnWriteArrayList<>();

    /** Creates an empty list. {@code description} names one listener in the log, such as "a listener of a session". */
    public Listeners(String description) {
        this.description = description;
    }

    /** Adds a listener. One that is added twice is called twice. */
    public void add(L listener) {
        all.add(listener);
    }

    /** Adds a listener. Does nothing and returns false if it was added before. */
    public boolean addIfAbsent(L listener) {
        return all.addIfAbsent(listener);
    }

    public void remove(L listener) {
        all.remove(listener);
    }

    public void clear() {
        all.clear();
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** The listeners at this moment. */
    public List<L> copy() {
        return List.copyOf(all);
    }

    /** Calls {@code what} with each listener, on this thread. */
    public void tellAll(Consumer<L> what) {
        all.forEach(listener -> tell(listener, what));
    }

    /** Calls {@code what} with one listener, which need not have been added. Returns false if it throws. */
    public boolean tell(L listener, Consumer<L> what) {
        return UserCode.run(description, () -> what.accept(listener));
    }
}
