package io.lockservice.client.cli.registry;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.cli.program.GuardedProgram;
import io.lockservice.client.cli.program.StopSignal;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.engine.Await;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.RegistrationListener;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A program that is registered while it runs and is healthy. If this process receives a signal to stop, it first deregisters
 * the program, so that it gets no new clients, and then ends it.
 */
final class RegisteredProgram implements AutoCloseable {
    private static final long MAX_GOODBYE_MS = 3_000;

    private final Shell shell;
    private final LockServiceClient client;
    private final RegisterOptions options;
    private final NameRegistry registry;
    private final StopSignal signal;
    private @Nullable Registration registration;
    private @Nullable GuardedProgram program;
    private boolean over;

    RegisteredProgram(Shell shell, LockServiceClient client, RegisterOptions options) {
        this.shell = shell;
        this.client = client;
        this.options = options;
        options.service();
        options.id();
        options.healthMs();
        options.healthFailures();
        options.instance();
        this.registry = NameRegistry.of(client, options.session(), 1);
        this.signal = new StopSignal(this::signalled);
        shell.noteRefusals(client);
    }

    /** Runs the program until it ends, and returns its exit status. */
    int run() throws InterruptedException {
        URI url = options.healthUrl();
        GuardedProgram running;
        synchronized (this) {
            signal.check();
            running = GuardedProgram.start(
                    options.command(),
                    shell.options().environment(shell.console()),
                    new Free(),
                    client.loop(),
                    options.margins(),
                    new CompletableFuture<>());
            running.reportTo(shell.console());
            program = running;
        }
        HealthCheck health = url == null
                ? null
                : new HealthCheck(url, options.healthMs(), options.healthFailures(), this::changed).begun();
        if (health == null) {
            changed("");
        }
        try {
            running.await();
        } finally {
            if (health != null) {
                health.close();
            }
        }
        signal.checkAfter(running.status());
        return running.status();
    }

    /** Deregisters the program and closes the session. Waits at most 3 s if the cell does not respond. */
    @Override
    public void close() {
        if (signal.ignore()) {
            goodbye();
        }
    }

    /** Registers the program if {@code problem} is empty, which means that it is healthy. Otherwise deregisters it. */
    private synchronized void changed(String problem) {
        Registration now = registration;
        if (over) {
            return;
        }
        if (problem.isEmpty() && now == null) {
            Registration begun = registry.register(options.service(), options.id(), options.instance());
            begun.addListener(new Notes());
            registration = begun;
        } else if (!problem.isEmpty() && now != null) {
            registration = null;
            shell.console()
                    .note("deregistered, because the health check of " + options.healthUrl() + " failed: " + problem);
            now.deregister()
                    .onFailure(failure -> shell.console()
                            .note("could not deregister, so the entry stays until its lease ends: "
                                    + ExitStatus.message(failure)));
        }
    }

    private void signalled() {
        GuardedProgram running;
        synchronized (this) {
            running = program;
        }
        goodbye();
        if (running != null) {
            running.stop();
        }
    }

    private void goodbye() {
        synchronized (this) {
            over = true;
        }
        // If this fails, the cell deletes the entry when the lease ends.
        Await.quietly("deregistering the program", registry.shutdown(), MAX_GOODBYE_MS);
    }

    /** Reports problems with the registration to the user. */
    private final class Notes implements RegistrationListener {
        @Override
        public void lost(Registration lost, LockServiceException reason) {
            shell.console().note("no longer registered, trying again: " + ExitStatus.message(reason));
        }

        @Override
        public void refused(Registration refused, LockServiceException reason) {
            // The shell reports that a token has stopped working.
            if (Finality.of(reason) != Finality.UNAUTHENTICATED
                    || !client.retries().wasAccepted()) {
                shell.console().note("not registered yet, trying again: " + ExitStatus.message(reason));
            }
        }
    }

    /** Lets the program run regardless of its registration. */
    private static final class Free implements GuardedProgram.Guard {
        @Override
        public long remainingMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public long exclusiveMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isHeld() {
            return true;
        }
    }
}
