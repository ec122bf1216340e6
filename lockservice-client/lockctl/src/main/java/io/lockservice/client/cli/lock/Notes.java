package io.lockservice.client.cli.lock;

import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.engine.Await;
import io.vertx.core.Future;
import java.text.MessageFormat;
import java.util.ResourceBundle;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Prints notes and the client's log lines in their order, on another thread. Standard error may be a full pipe, and the callers must go on
 * renewing and watching the lease. Thread-safe.
 */
final class Notes implements System.Logger {
    private final Console console;
    private CompletableFuture<Void> printed = CompletableFuture.completedFuture(null);

    Notes(Console console) {
        this.console = console;
    }

    synchronized void add(String text) {
        printed = printed.thenRunAsync(
                () -> console.note(text),
                task -> Thread.ofPlatform().name("note").daemon().start(task));
    }

    /** Waits a few seconds at most until all notes are printed. */
    void flush() {
        Await.quietly("printing notes", Future.fromCompletionStage(last()), Shell.GOODBYE_MS);
    }

    private synchronized CompletableFuture<Void> last() {
        return printed;
    }

    @Override
    public String getName() {
        return "lockctl";
    }

    @Override
    public boolean isLoggable(Level level) {
        return level.getSeverity() >= Level.INFO.getSeverity();
    }

    @Override
    public void log(
            Level level, @Nullable ResourceBundle bundle, @Nullable String message, @Nullable Throwable failure) {
        if (isLoggable(level)) {
            add(message + (failure == null ? "" : " (" + ExitStatus.message(failure) + ")"));
        }
    }

    @Override
    public void log(
            Level level, @Nullable ResourceBundle bundle, @Nullable String format, Object @Nullable ... parameters) {
        boolean isFormat = format != null && parameters != null && parameters.length > 0;
        log(level, bundle, isFormat ? MessageFormat.format(format, parameters) : format, (Throwable) null);
    }
}
