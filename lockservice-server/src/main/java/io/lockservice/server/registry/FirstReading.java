package io.lockservice.server.registry;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads all services and instances once, page by page. Changes during the read are not lost: the view follows all
 * events after the revision at which the read began.
 *
 * <p>Threading: the event loop of the replica.
 */
final class FirstReading {
    private static final int PAGE = 1_000;

    private final RegistryFiles files;
    private final Consumer<Found> then;
    private final Deque<Name> services = new ArrayDeque<>();
    private final List<Name> instances = new ArrayList<>();
    private @Nullable Registrations found;
    private long fromRevision;

    /**
     * The result.
     *
     * @param registrations all instances
     * @param revision the result includes all changes up to this revision, and perhaps newer ones
     */
    record Found(Registrations registrations, long revision) {}

    FirstReading(RegistryFiles files, Consumer<Found> then) {
        this.files = files;
        this.then = then;
    }

    void start() {
        services("");
    }

    private void services(String after) {
        files.ask(new Request.ListChildren(files.root(), PAGE, after), (answer, reply) -> {
            if (found == null) {
                fromRevision = answer.revision();
                found = new Registrations(fromRevision);
            }
            if (reply instanceof Reply.Children page) {
                page.children().stream().map(Stat::name).forEach(name -> services.add(new Name(name)));
                if (page.next() != null) {
                    services(page.next());
                    return;
                }
            } else if (!RegistryFiles.isNothingThere(reply)) {
                files.fail();
                return;
            }
            nextService();
        });
    }

    private void nextService() {
        Name service = services.poll();
        if (service == null) {
            finish();
        } else {
            instances(service, "");
        }
    }

    private void instances(Name service, String after) {
        files.ask(new Request.ListChildren(service, PAGE, after), (answer, reply) -> {
            if (reply instanceof Reply.Children page) {
                page.children().stream().map(Stat::name).forEach(name -> instances.add(new Name(name)));
                if (page.next() != null) {
                    instances(service, page.next());
                    return;
                }
            } else if (!RegistryFiles.isNothingThere(reply)) {
                files.fail();
                return;
            }
            nextService();
        });
    }

    private void finish() {
        Registrations complete = found;
        if (complete == null) {
            files.fail();
            return;
        }
        files.read(instances, complete, fromRevision, () -> then.accept(new Found(complete, fromRevision)));
    }
}
