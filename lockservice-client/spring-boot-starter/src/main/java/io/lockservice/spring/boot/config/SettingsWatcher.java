package io.lockservice.spring.boot.config;

import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.coordination.Changes;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.internal.log.PlainLog;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Reads the settings files again whenever the cell's events name one of them. It does so on a thread of its own, because the
 * application's beans may be slow. Changes that arrive meanwhile become one.
 */
final class SettingsWatcher implements SmartLifecycle {
    private static final System.Logger LOG = PlainLog.of(ImportedSettings.class);

    /** Short, because only the end of a poll reveals a replica that hangs. */
    private static final long POLL_MS = 5_000;

    /** A replica that is cut off from the others still answers polls, without events. Only a read reveals that. */
    private static final long READ_ANYWAY_MS = 30_000;

    private static final long FIRST_PAUSE_MS = 50;
    private static final long MAX_PAUSE_MS = 1_000;
    private static final long STOP_SECONDS = 10;

    private final LockServiceClient client;
    private final Collection<String> files;
    private final Consumer<SettingsSnapshot> application;
    private final Backoff pauses;

    /** Held while the application takes a snapshot, so that Spring does not destroy beans that are being refreshed. */
    private final ReentrantLock taking = new ReentrantLock();

    private volatile @Nullable Watch watch;

    SettingsWatcher(LockServiceClient client, Collection<String> files, Consumer<SettingsSnapshot> application) {
        this.client = client;
        this.files = files;
        this.application = application;
        this.pauses = client.retries().backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
    }

    @Override
    public void start() {
        Watch started = new Watch();
        watch = started;
        files.stream()
                .collect(Collectors.groupingBy(file -> file.substring(0, file.lastIndexOf('/'))))
                .forEach((directory, inside) -> {
                    // Events have the cell's real name instead of "local", so only the last parts are compared.
                    Set<String> names = new HashSet<>(Set.of(lastPart(directory)));
                    inside.forEach(file -> names.add(lastPart(file)));
                    client.loop().execute(() -> started.follow(new Changes(client, directory), names, 0));
                });
        Thread thread = new Thread(started::run, "lockservice-settings");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void stop() {
        Watch stopped = watch;
        watch = null;
        if (stopped != null) {
            stopped.end();
        }
        try {
            if (taking.tryLock(STOP_SECONDS, TimeUnit.SECONDS)) {
                taking.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return watch != null;
    }

    private static String lastPart(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** The work from one start to its stop. */
    private final class Watch {
        private final Semaphore changed = new Semaphore(0);
        private volatile boolean ended;

        void end() {
            ended = true;
            changed.release();
        }

        /** Runs on the client's loop. The first batch, and the first after a failure, is incomplete, and so leads to a read. */
        void follow(Changes changes, Set<String> names, int failures) {
            if (ended) {
                return;
            }
            changes.next(POLL_MS)
                    .onComplete((batch, failure) -> client.loop().execute(() -> {
                        if (batch != null) {
                            if (!batch.complete()
                                    || batch.names().stream().anyMatch(name -> names.contains(lastPart(name)))) {
                                changed.release();
                            }
                            follow(changes, names, 0);
                        } else if (!ended && Finality.of(failure) != Finality.ENDED) {
                            // One failure is usual: a poll is not retried if its replica stops.
                            if (failures > 0) {
                                report("watching", failure, failures);
                            }
                            client.loop().after(pauses.delayMs(failures), () -> follow(changes, names, failures + 1));
                        }
                    }));
        }

        void run() {
            try {
                int failures = 0;
                while (awaitWork(failures)) {
                    failures = readAndHandOver(failures + 1) ? 0 : failures + 1;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private boolean awaitWork(int failures) throws InterruptedException {
            long atMostMs = failures == 0 ? READ_ANYWAY_MS : pauses.delayMs(failures);
            boolean unused = changed.tryAcquire(atMostMs, TimeUnit.MILLISECONDS);
            changed.drainPermits();
            return !ended;
        }

        private boolean readAndHandOver(int attempt) throws InterruptedException {
            SettingsSnapshot snapshot;
            try {
                snapshot = SettingsSnapshot.read(client, files);
            } catch (LockServiceException | SettingsException failure) {
                // After the stop, the client may be closed.
                if (!ended) {
                    client.loop().execute(() -> report("reading", failure, attempt));
                }
                return false;
            }
            taking.lock();
            try {
                if (!ended) {
                    application.accept(snapshot);
                }
            } finally {
                taking.unlock();
                // Only the application's code interrupts this thread, and that must not end it.
                boolean unused = Thread.interrupted();
            }
            return true;
        }

        private void report(String what, Throwable failure, int failures) {
            client.retries()
                    .report(
                            LOG,
                            "the application keeps its settings, because " + what + " them failed",
                            failure,
                            failures);
        }
    }
}
