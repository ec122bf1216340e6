package io.lockservice.spring.boot.config;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.watch.Gap;
import io.lockservice.client.watch.Watch;
import io.lockservice.client.watch.WatchEvent;
import io.lockservice.client.watch.WatchListener;
import io.lockservice.client.watch.WatchOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Reads the settings again whenever a {@link Watch} names one of their files. It does so on a thread of its own, because the
 * application's beans may be slow. Changes that arrive meanwhile become one.
 */
final class SettingsWatcher implements SmartLifecycle {
    private static final System.Logger LOG = PlainLog.of(ImportedSettings.class);

    /** The reader knows its cell by the replicas, so it must look before all of them are replaced. */
    private static final long READ_ANYWAY_MS = 60_000;

    private static final long STOP_SECONDS = 10;

    private final LockServiceClient client;
    private final ImportedSettings settings;
    private final SettingsRefresh application;

    /** Held while the application takes a change, so that Spring does not destroy beans that are being refreshed. */
    private final ReentrantLock taking = new ReentrantLock();

    private volatile @Nullable Run run;

    SettingsWatcher(LockServiceClient client, ImportedSettings settings, SettingsRefresh application) {
        this.client = client;
        this.settings = settings;
        this.application = application;
    }

    @Override
    public void start() {
        Run started = new Run();
        run = started;
        Thread.ofPlatform().name("lockservice-settings").daemon().start(started::follow);
    }

    @Override
    public void stop() {
        Run stopped = run;
        run = null;
        try {
            if (stopped != null) {
                stopped.watches.forEach(Watch::shutdown);
                stopped.changed.release();
            }
            if (taking.tryLock(STOP_SECONDS, TimeUnit.SECONDS)) {
                taking.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return run != null;
    }

    /** The work from one start to its stop. */
    private final class Run implements WatchListener {
        private final Semaphore changed = new Semaphore(0);
        private final List<Watch> watches = settings.files().stream()
                .map(file -> file.substring(0, file.lastIndexOf('/')))
                .distinct()
                .map(directory ->
                        Watch.of(client, directory, WatchOptions.node().withoutContent(), this))
                .toList();

        @Override
        public void changed(List<WatchEvent> events) {
            // Events have the cell's real name instead of "local". They may name a file's directory instead of the
            // file.
            if (events.stream()
                    .map(event -> event.name().replaceFirst("^/ls/[^/]+", ""))
                    .anyMatch(name -> settings.files().stream().anyMatch(file -> file.contains(name)))) {
                changed.release();
            }
        }

        @Override
        public void missed(Gap gap) {
            changed.release();
        }

        @Override
        public void resumed() {
            changed.release();
        }

        void follow() {
            watches.forEach(watch -> watch.start().onSuccess(_ -> changed.release()));
            try {
                for (int failures = 0; awaitWork(failures); ) {
                    failures = readAndHandOver(failures + 1) ? 0 : failures + 1;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private boolean awaitWork(int failures) throws InterruptedException {
            var _ = changed.tryAcquire(
                    failures == 0 ? READ_ANYWAY_MS : client.retries().pauseMs(failures), TimeUnit.MILLISECONDS);
            changed.drainPermits();
            return run == this;
        }

        private boolean readAndHandOver(int attempt) throws InterruptedException {
            Map<String, SettingsReader.Version> files;
            try {
                files = settings.reader().read(client);
            } catch (RuntimeException failure) {
                // After the stop, the client may be closed.
                if (run == this) {
                    client.loop()
                            .execute(() -> client.retries()
                                    .report(
                                            LOG,
                                            "the application keeps its settings, because reading them failed",
                                            failure,
                                            attempt));
                }
                return false;
            }
            taking.lock();
            try {
                if (run == this) {
                    application.accept(files);
                }
            } finally {
                taking.unlock();
                // Only the application's code interrupts this thread, and that must not end it.
                var _ = Thread.interrupted();
            }
            return true;
        }
    }
}
