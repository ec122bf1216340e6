package io.lockservice.client.service;

import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.Pending;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.RegistrationListener;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** The only registration of a registry. Unlike the registry, it gives up if its first attempt is refused, or is not answered in time. */
final class ClientRegistration implements io.lockservice.Registration, Resource {
    private final Calls calls;
    private final NameRegistry registry;
    private final Promise<io.lockservice.Registration> first = Promise.promise();

    ClientRegistration(Calls calls, NameRegistry registry) {
        this.calls = calls;
        this.registry = registry;
    }

    Pending<io.lockservice.Registration> begin(String service, String id, Instance instance) {
        calls.keep(this);
        Registration registration = registry.register(service, id, instance);
        registration.addListener(new RegistrationListener() {
            @Override
            public void registered(Registration done) {
                first.tryComplete(ClientRegistration.this);
            }

            @Override
            public void refused(Registration refused, LockServiceException reason) {
                giveUp(reason);
            }
        });
        long timeoutMs = calls.client.retries().operationTimeoutMs();
        Loop.Timer deadline = calls.loop.after(
                timeoutMs,
                () -> giveUp(new NoLeaderException(
                        "unreachable",
                        "the cell did not register " + service + "/" + id + " within " + timeoutMs + " ms",
                        null)));
        return new Pending<>(first.future().onComplete(ignored -> deadline.cancel()), this::end);
    }

    private void giveUp(Throwable why) {
        if (first.tryFail(why)) {
            // Not within the registration's own step.
            calls.loop.after(0, this::end);
        }
    }

    @Override
    public void close() {
        calls.client.closing().close("a registration", this::end);
    }

    @Override
    public Future<Void> end() {
        calls.forget(this);
        first.tryFail(Failures.closed());
        return registry.shutdown();
    }
}
