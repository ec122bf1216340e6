package io.lockservice.client.watch;

import io.lockservice.client.protocol.Checked;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The options of a {@link Watch}: which events it reports, and on which thread. Immutable. */
public final class WatchOptions {
    final boolean isRecursive;
    final boolean hasContent;
    final boolean reportsUnknownEventTypes;
    final @Nullable Long since;
    final String cellId;
    final @Nullable Executor executor;

    private WatchOptions(
            boolean isRecursive,
            boolean hasContent,
            boolean reportsUnknownEventTypes,
            @Nullable Long since,
            String cellId,
            @Nullable Executor executor) {
        this.isRecursive = isRecursive;
        this.hasContent = hasContent;
        this.reportsUnknownEventTypes = reportsUnknownEventTypes;
        this.since = since;
        this.cellId = cellId;
        this.executor = executor;
    }

    /** Returns options for the events of a file, or of a directory and its direct children. */
    public static WatchOptions node() {
        return new WatchOptions(false, true, false, null, "", null);
    }

    /** Returns options for the events of a node and of everything below it. */
    public static WatchOptions tree() {
        return new WatchOptions(true, true, false, null, "", null);
    }

    /**
     * Returns a copy that reports the events after {@code revision}. By default, a watch reports only what happens after it starts. If the
     * cell has not reached {@code revision} yet, the watch reports a {@link Gap}.
     *
     * <p>To resume from a stored revision, use {@link #since(long, String)}, which also detects whether the cell has been replaced.
     */
    public WatchOptions since(long revision) {
        return since(revision, "");
    }

    /**
     * Returns a copy that resumes after a stored position: the revision and the cell id of a {@link WatchEvent} or a {@link Gap}. If the
     * cell's id differs from {@code cellId}, the watch reports a gap, even if the cell's current revision is higher than {@code revision}.
     * An empty id matches every cell.
     */
    public WatchOptions since(long revision, String cellId) {
        if (revision < 0) {
            throw new IllegalArgumentException("a revision is 0 or more, but this is " + revision);
        }
        return new WatchOptions(
                isRecursive, hasContent, reportsUnknownEventTypes, revision, Checked.cellId(cellId), executor);
    }

    /** Returns a copy whose events leave out the contents of files. */
    public WatchOptions withoutContent() {
        return new WatchOptions(isRecursive, false, reportsUnknownEventTypes, since, cellId, executor);
    }

    /**
     * Returns a copy that runs the listener on the given executor, where the listener may block. By default, the listener runs on the
     * client's event loop and must not block.
     *
     * <p>The client never submits tasks from its event loop, so it is safe for {@link Executor#execute} to block or to run the task on the
     * calling thread.
     */
    public WatchOptions withExecutor(Executor value) {
        return new WatchOptions(
                isRecursive, hasContent, reportsUnknownEventTypes, since, cellId, Objects.requireNonNull(value));
    }

    /**
     * Returns a copy that also reports events whose type this client does not know. On such an event, call only {@link WatchEvent#sent}.
     *
     * @hidden
     */
    public WatchOptions withUnknownTypes() {
        return new WatchOptions(isRecursive, hasContent, true, since, cellId, executor);
    }
}
