package io.lockservice.client.service;

import io.lockservice.CellException;
import io.lockservice.UnavailableException;
import io.lockservice.client.Pending;
import io.lockservice.client.registry.Health;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.RegistrationListener;
import io.lockservice.client.time.Loop;
import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link io.lockservice.Registration} with a {@link NameRegistry} that has only this registration. A registry retries
 * indefinitely, whereas this class closes it if the {@link Startup} fails.
 */
final class ClientRegistration implements io.lockservice.Registration, Resource {
    private final Calls calls;
    private final NameRegistry registry;
    private final Registration registration;
    private final Startup<io.lockservice.Registration> startup;

    ClientRegistration(Calls calls, NameRegistry registry, Registration registration) {
        this.registration = registration;
        this.calls = calls;
        this.registry = registry;
        this.startup = new Startup<>(calls, "the registration of " + registration.service() + "/" + registration.id());
    }

    Pending<io.lockservice.Registration> begin() {
        calls.keep(this);
        registration.addListener(new RegistrationListener() {
            @Override
            public void registered(Registration done) {
                startup.succeeded(ClientRegistration.this);
            }

            @Override
            public void refused(Registration refused, CellException reason) {
                failed(reason);
            }
        });
        Loop.Timer deadline = calls.loop.after(timeoutMs(), () -> failed(timeoutError("register")));
        Pending<io.lockservice.Registration> call = startup.call(this, this::end);
        call.future().onComplete(_ -> deadline.cancel());
        return call;
    }

    private void failed(Throwable cause) {
        if (!startup.retriesAfter(this, cause)) {
            // Close the registry in a later task, because it is calling this listener right now.
            calls.loop.after(0, this::end);
        }
    }

    @Override
    public String service() {
        return registration.service();
    }

    @Override
    public String id() {
        return registration.id();
    }

    @Override
    public CompletableFuture<Void> started() {
        return startup.started();
    }

    @Override
    public CompletableFuture<Void> reportUp() {
        return report("reportUp", Health.UP);
    }

    @Override
    public CompletableFuture<Void> reportDown(String reason) {
        return report("reportDown", Health.down(reason));
    }

    @Override
    public CompletableFuture<Void> drain(String reason) {
        return report("drain", Health.draining(reason));
    }

    private CompletableFuture<Void> report(String method, Health health) {
        return calls.futureResource(method, registration.service(), () -> {
            Future<Void> stored = registration
                    .report(health)
                    .recover(
                            _ -> Future.failedFuture(new CellException("closed", "this registration is closed", null)));
            return new Pending<>(
                    calls.loop
                            .within(timeoutMs(), stored)
                            .compose(_ -> stored.isComplete()
                                    ? stored
                                    : Future.failedFuture(timeoutError("store the status of"))),
                    () -> {});
        });
    }

    private long timeoutMs() {
        return calls.client.retries().connection().callTimeoutMs();
    }

    private UnavailableException timeoutError(String action) {
        return new UnavailableException(
                "unreachable",
                "the cell did not " + action + " " + registration.service() + "/" + registration.id() + " within "
                        + timeoutMs() + " ms",
                null);
    }

    @Override
    public void close() {
        calls.client.closing().close("a registration", this::end);
    }

    @Override
    public Future<Void> end() {
        calls.lifecycle.forget(this);
        startup.closed();
        return registry.shutdown();
    }
}
