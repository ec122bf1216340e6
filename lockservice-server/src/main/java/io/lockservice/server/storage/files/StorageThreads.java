package io.lockservice.server.storage.files;

/** The threads that do blocking work on files. */
public final class StorageThreads {
    private StorageThreads() {}

    /** A thread that is not started yet. It does not keep the process alive, because a disk may hang forever. */
    public static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
