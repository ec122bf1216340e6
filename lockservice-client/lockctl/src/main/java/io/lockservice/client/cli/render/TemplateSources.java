package io.lockservice.client.cli.render;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.render.Placeholder.Kind;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.internal.HostLookups;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows the services, files, directories and host names of a template, until the client is closed. For one thread. */
final class TemplateSources {
    /** Longer than a long poll, so the cell has really not responded. */
    private static final long AWAY_MS = 30_000;

    /** Changes that never pause are waited for only this many times the quiet time. */
    private static final int MAX_QUIET_TIMES = 5;

    private final Shell shell;
    private final LockServiceClient client;
    private final FileTemplate template;
    private final NameRegistry registry;
    private final Map<String, Service> services = new HashMap<>();
    private final Map<String, FileCopy> copies = new HashMap<>();
    private final @Nullable AllServices all;
    private final Semaphore changes = new Semaphore(0);
    private final HostLookups hosts = new HostLookups(
            InetAddress::getAllByName,
            task -> Thread.ofPlatform().name("host names").daemon().start(task),
            changes::release);

    TemplateSources(Shell shell, LockServiceClient client, FileTemplate template) {
        this.shell = shell;
        this.client = client;
        this.template = template;
        this.registry = NameRegistry.of(client, "lockctl render");
        this.all = template.uses(Kind.SERVICES) ? new AllServices(client, changes::release) : null;
    }

    /** Returns when everything was read once. After a failure, call it again. */
    void load() throws InterruptedException {
        // One by one: in a request for several services, one that the caller may not read would look empty.
        for (String name : template.names(Kind.SERVICE)) {
            if (!services.containsKey(name)) {
                Service service = shell.await(registry.resolve(name));
                service.addListener(_ -> changes.release());
                services.put(name, service);
            }
        }
        for (String name : template.names(Kind.FILE)) {
            if (loaded(name).isDirectory()) {
                throw CommandFailure.refused(
                        ProblemCode.NOT_A_FILE.label(),
                        name + " is a directory; write {{#directory " + name + "}} for its files");
            }
        }
        for (String name : template.names(Kind.DIRECTORY)) {
            loaded(name);
        }
        if (all != null) {
            shell.await(all.start());
        }
        // A service processes its first reply on the loop.
        shell.await(client.loop().call(Future::succeededFuture));
        followHosts();
        while (!hosts.isComplete()) {
            changes.acquire();
            followHosts();
        }
    }

    /** Waits up to {@code atMostMs} for a change, and then until there was none for {@code quietMs}. */
    void awaitChange(long atMostMs, long quietMs) throws InterruptedException {
        if (shell.broken().isDone()) {
            shell.await(Future.fromCompletionStage(shell.broken()));
        }
        if (!isChangedWithin(TimeUnit.MILLISECONDS.toNanos(atMostMs))) {
            return;
        }
        long quietNanos = TimeUnit.MILLISECONDS.toNanos(quietMs);
        long endNanos = client.loop().nanoTime() + MAX_QUIET_TIMES * quietNanos;
        long leftNanos;
        do {
            leftNanos = endNanos - client.loop().nanoTime();
        } while (leftNanos > 0 && isChangedWithin(Math.min(quietNanos, leftNanos)));
    }

    /** Looks up the host names again. Java caches the answers for a while. */
    void renewHosts() {
        hosts.renew();
    }

    /** Returns what is known now, and tells {@code notes} what may be outdated. */
    TemplateData snapshot(Consumer<String> notes) {
        Map<String, List<ServiceInstance>> instances = new HashMap<>();
        services.forEach((name, service) -> {
            instances.put(name, service.instances());
            Throwable failure = service.lastFailure();
            if (failure != null && ExitStatus.of(failure) == ExitStatus.REFUSED) {
                notes.accept("keeping the last instances of " + name + ": " + ExitStatus.message(failure));
            } else if (service.ageMs() > AWAY_MS) {
                notes.accept("keeping the last instances of " + name + ": the cell does not respond");
            }
        });
        copies.values().forEach(copy -> copy.tell(notes));
        Map<String, String> texts = new HashMap<>();
        template.names(Kind.FILE).forEach(name -> copy(name).text().ifPresent(text -> texts.put(name, text)));
        Map<String, Map<String, String>> listed = new HashMap<>();
        template.names(Kind.DIRECTORY)
                .forEach(name -> listed.put(name, copy(name).files()));
        return new TemplateData(
                instances, texts, all == null ? Map.of() : all.instances(notes), listed, hosts::addresses);
    }

    private FileCopy copy(String name) {
        return copies.computeIfAbsent(name, _ -> new FileCopy(client, name, changes::release));
    }

    private FileCopy loaded(String name) throws InterruptedException {
        shell.await(copy(name).start());
        return copy(name);
    }

    private boolean isChangedWithin(long nanos) throws InterruptedException {
        if (!changes.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
            return false;
        }
        changes.drainPermits();
        followHosts();
        return true;
    }

    private void followHosts() {
        if (template.uses(Kind.IP_AND_PORT)) {
            hosts.follow(template.selected(snapshot(_ -> {})).map(ServiceInstance::address));
        }
    }
}
