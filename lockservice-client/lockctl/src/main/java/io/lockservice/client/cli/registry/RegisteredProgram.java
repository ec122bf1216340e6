package io.lockservice.client.cli.registry;

import io.lockservice.CellException;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.Finality;
import io.lockservice.client.cli.program.GuardedProgram;
import io.lockservice.client.cli.program.StopSignal;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.engine.Await;
import io.lockservice.client.registry.Health;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.RegistrationListener;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A program that is registered while it runs, and up while it is healthy. If this process receives a signal to stop, it first
 * drains and deregisters the program, so that it gets no new clients, and then ends it.
 */
final class RegisteredProgram implements AutoCloseable {

    private final Shell shell;
    private final LockServiceClient client;
    private final RegisterOptions options;
    private final NameRegistry registry;
    private final StopSignal signal;
    private final @Nullable PeriodicHealthCheck health;
    private final CountDownLatch ended = new CountDownLatch(1);
    private @Nullable Registration registration;
    private @Nullable GuardedProgram program;
    private boolean hasFailed;
    private boolean over;

    RegisteredProgram(Shell shell, LockServiceClient client, RegisterOptions options) {
        this.shell = shell;
        this.client = client;
        this.options = options;
        options.service();
        options.id();
        options.drainMs();
        options.instance();
        options.forward().begin(this::current, shell.console());
        HealthOptions check = options.health();
        String url = check.url();
        this.health = url == null
                ? null
                : new PeriodicHealthCheck(
                        HealthProbe.of(url, check.headers(), shell.options().authority(shell.console())),
                        check,
                        this::changed);
        this.registry = NameRegistry.of(client, options.session(), 1);
        this.signal = new StopSignal(this::signalled);
        shell.noteRefusals(client);
    }

    /** Runs the program until it ends, and returns its exit status. */
    int run() throws InterruptedException {
        Map<String, String> variables = shell.environment(client);
        variables.put(Shell.INSTANCE_VARIABLE, options.service() + "/" + options.id());
        GuardedProgram running;
        synchronized (this) {
            signal.check();
            running = GuardedProgram.start(
                    options.command(),
                    variables,
                    new Free(),
                    client.loop(),
                    options.margins(),
                    new CompletableFuture<>());
            running.reportTo(shell.console());
            program = running;
            registration = registry.register(
                    options.service(),
                    options.id(),
                    options.instance(),
                    health == null ? Health.UP : Health.down("not checked yet"));
            registration.addListener(new Notes());
        }
        if (health != null) {
            health.begin();
        }
        try {
            running.await();
        } finally {
            ended.countDown();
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
            GuardedProgram last = current();
            if (last != null) {
                last.leave();
            }
            goodbye();
        }
    }

    private synchronized @Nullable GuardedProgram current() {
        return program;
    }

    /** Reports the result of the health check. {@code problem} is empty if the program is healthy. */
    private synchronized void changed(String problem) {
        if (over || registration == null) {
            return;
        }
        // The URL may have a secret, so only the user sees it.
        registration.report(problem.isEmpty() ? Health.UP : Health.down("the health check failed: " + problem));
        if (!problem.isEmpty()) {
            hasFailed = true;
            shell.console()
                    .note("down, because the health check of "
                            + options.health().url() + " failed: " + problem);
        } else if (hasFailed) {
            shell.console().note("up, because the health check passes now");
        }
    }

    private void signalled() {
        GuardedProgram running;
        Registration registered;
        synchronized (this) {
            over = true;
            running = program;
            registered = registration;
        }
        if (registered != null && options.drainMs() > 0) {
            drain(registered);
        }
        goodbye();
        if (running != null) {
            running.stopInOrder();
        }
    }

    /** The time counts from the answer of the cell, because callers learn of the status only then. */
    private void drain(Registration registered) {
        shell.console().note("draining for " + Durations.text(options.drainMs()) + ", then stopping the command");
        Await.quietly("draining the instance", registered.report(Health.draining("stopping")), shell.goodbyeMs());
        try {
            var _ = ended.await(options.drainMs(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void goodbye() {
        synchronized (this) {
            over = true;
        }
        // If this fails, the cell deletes the entry when the lease ends.
        Await.quietly("deregistering the instance", registry.shutdown(), shell.goodbyeMs());
    }

    /** Reports problems with the registration to the user. */
    private final class Notes implements RegistrationListener {
        @Override
        public void lost(Registration lost, CellException reason) {
            shell.console().note("no longer registered, trying again: " + ExitStatus.message(reason));
        }

        @Override
        public void refused(Registration refused, CellException reason) {
            // The shell reports that a token has stopped working.
            if (Finality.of(reason) != Finality.UNAUTHENTICATED
                    || !client.retries().connection().wasAccepted()) {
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
