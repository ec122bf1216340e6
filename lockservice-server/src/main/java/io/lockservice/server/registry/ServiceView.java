package io.lockservice.server.registry;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.server.driver.ReplicaCalls;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registered services, according to this replica's state. The view reads them once and then follows changes, so a
 * query costs only a lookup. It leaves out files that the caller may not read, and files that are not valid registrations.
 *
 * <p>Threading: the event loop of the replica. {@link #start} and {@link #close} may be called on any thread.
 */
public final class ServiceView {
    private static final long RETRY_MS = 100;
    private static final int EVENTS_PAGE = 500;
    private static final Set<Event.Type> CHANGES = EnumSet.of(
            Event.Type.NODE_CREATED,
            Event.Type.CONTENT_CHANGED,
            Event.Type.NODE_DELETED,
            Event.Type.ACL_CHANGED,
            // The file of a lock is an instance only while the lock is held.
            Event.Type.LOCK_ACQUIRED,
            Event.Type.LOCK_RELEASED);

    private final ReplicaCalls replica;
    private final Context context;
    private final RegistryFiles files;
    private final Name root;
    private final Name acls;
    private final Map<Name, Set<Runnable>> watchers = new HashMap<>();
    private final Deque<Runnable> caughtUp = new ArrayDeque<>();
    private final EmptiedServices emptied = new EmptiedServices(System::nanoTime);
    private Follower follower = (instances, isAll) -> {};
    private @Nullable Registrations registrations;
    private EventPosition seen = EventPosition.START;
    private long seenRevision;
    private boolean working;
    private boolean happened;
    private boolean reload = true;
    private boolean closed;
    private Runnable endWatch = () -> {};
    private Runnable endAclWatch = () -> {};

    /**
     * A view that is empty until {@link #start}.
     *
     * @param replica the replica
     * @param context the replica's event loop
     * @param cell the cell's name
     */
    public ServiceView(ReplicaCalls replica, Context context, String cell) {
        this.replica = replica;
        this.context = context;
        this.root = Name.root(cell).child("services");
        this.files =
                new RegistryFiles(replica, root, name -> mayReadInstance(name, ClientCall.ANONYMOUS), this::failed);
        this.acls = Name.root(cell).child("acl");
    }

    /** Starts to read the services and to follow their changes. */
    public void start() {
        context.runOnContext(here -> {
            endWatch = replica.watch(all(root, seen), first -> happened());
            endAclWatch = replica.watch(all(acls, seen), first -> {
                // The change may affect who can read any of the services. All watches also run after changes without
                // events.
                reload = true;
                happened();
            });
            work();
        });
    }

    /** Stops following changes. */
    public void close() {
        context.runOnContext(here -> {
            closed = true;
            files.close();
            endWatch.run();
            endAclWatch.run();
        });
    }

    /** The directory that contains the services. */
    public Name root() {
        return root;
    }

    /** Whether the services have been read. Until then the view is empty. */
    public boolean isReady() {
        return registrations != null;
    }

    /** The view includes all changes up to this revision, and perhaps newer ones. */
    public long revision() {
        return seenRevision;
    }

    /** Whether the services have been read, with all changes up to {@code revision}. */
    public boolean includes(long revision) {
        return isReady() && seenRevision >= revision;
    }

    /** Whether {@code principal} may read the directory of a service, also if it does not exist yet. */
    public boolean mayRead(Name service, String principal) {
        return replica.mayRead(service, principal);
    }

    /** The instances of a service that {@code principal} may read. */
    public Listing instances(Name service, String principal) {
        KnownService found = readable(service, principal);
        return found == null ? Listing.EMPTY : found.listing(name -> mayReadInstance(name, principal));
    }

    /**
     * Each instance of a service that has changed after {@code revision}: as it is now, or null if {@code principal} sees it no more.
     * Null if the view does not know all those changes.
     */
    public @Nullable SortedMap<Name, @Nullable Registered> changedAfter(Name service, long revision, String principal) {
        KnownService found = readable(service, principal);
        return found == null ? null : found.changedAfter(revision, name -> mayReadInstance(name, principal));
    }

    /** The number of instance ids in a service, including those that a caller may not read. */
    public int size(Name service) {
        KnownService found = known().services().get(service);
        return found == null ? 0 : found.files().size();
    }

    /** The ids in a service that an operator has drained, and that nobody has registered now. */
    public List<String> absentDrains(Name service, String principal) {
        KnownService found = readable(service, principal);
        return found == null ? List.of() : found.absentDrains();
    }

    /** The files about an instance, whoever may read them. */
    public InstanceFiles files(Name instance) {
        return known().files(instance);
    }

    private @Nullable KnownService readable(Name service, String principal) {
        // An ACL can list anonymous callers, for DNS, without listing this one.
        return mayRead(service, principal) ? known().services().get(service) : null;
    }

    /** The directory of all services does not count: it decides only who may list them. */
    private boolean mayReadInstance(Name instance, String principal) {
        return mayRead(Registrations.service(instance), principal) && replica.mayStillRead(instance, principal);
    }

    /** Whether DNS shows an instance of this name, even if this replica has not applied its registration yet. */
    public boolean isInDns(Name instance) {
        return mayRead(Registrations.service(instance), ClientCall.ANONYMOUS)
                && replica.mayRead(instance, ClientCall.ANONYMOUS);
    }

    /**
     * The instances of all services with this DNS label, see {@link DnsLabel#of}. There may be several services,
     * because DNS ignores case: {@code Web} and {@code web} have the same label. Only instances that are up and that everybody may read.
     * Returns the same list until one of them changes.
     */
    public List<Registered> labelled(String label) {
        return registrations == null ? List.of() : registrations.labelled(label);
    }

    /** The services that {@code principal} may read, by their directories. Includes those that have lost their last instance lately. */
    public NavigableMap<Name, Listing> services(String principal) {
        NavigableMap<Name, Listing> found = new TreeMap<>();
        Stream.concat(known().services().keySet().stream(), emptied.all().stream())
                .filter(service -> mayRead(service, principal))
                .forEach(service -> found.put(service, instances(service, principal)));
        return found;
    }

    /** Gets the files of instances on the event loop. */
    public interface Follower {
        /**
         * Takes the files of the instances that have changed.
         *
         * @param isAll whether these are all that exist, after the view has read everything again
         */
        void changed(Map<Name, InstanceFiles> instances, boolean isAll);
    }

    /** Sets the one follower of all instances. Call this before {@link #start}. */
    public void follower(Follower other) {
        follower = other;
    }

    /** Whether the service may have changed after {@code revision}. */
    public boolean hasChangedSince(String service, long revision) {
        return known().changedRevision(root.child(service)) > revision;
    }

    private Registrations known() {
        return registrations == null ? new Registrations(0) : registrations;
    }

    /**
     * Calls {@code changed} after each change of a service, on the event loop.
     *
     * @return an action that ends the watch; to be run on the event loop
     */
    public Runnable watch(String service, Runnable changed) {
        Name name = root.child(service);
        watchers.computeIfAbsent(name, none -> new LinkedHashSet<>()).add(changed);
        return () -> {
            Set<Runnable> here = watchers.get(name);
            if (here != null && here.remove(changed) && here.isEmpty()) {
                watchers.remove(name);
            }
        };
    }

    /**
     * Calls {@code then} on the event loop once the view includes all changes up to {@code revision}. If it already
     * does, calls it immediately.
     *
     * @return an action that cancels the wait
     */
    public Runnable whenSeen(long revision, Runnable then) {
        if (includes(revision)) {
            then.run();
            return () -> {};
        }
        Waiting waiting = new Waiting(revision, then);
        waiting.forget = replica.whenApplied(revision, waiting::applied);
        return waiting::cancel;
    }

    /** A wait for a revision: first until this replica has applied it, then until the view has read its changes. */
    private final class Waiting {
        private final long revision;
        private final Runnable then;
        private Runnable forget = () -> {};
        private boolean over;

        Waiting(long revision, Runnable then) {
            this.revision = revision;
            this.then = then;
        }

        void applied() {
            if (!over && includes(revision)) {
                over = true;
                then.run();
            } else if (!over && !closed) {
                caughtUp.add(this::applied);
                happened();
            }
        }

        void cancel() {
            over = true;
            forget.run();
        }
    }

    private void happened() {
        happened = true;
        work();
    }

    /** Starts the next task, unless one is still running. */
    private void work() {
        if (working || closed) {
            return;
        }
        working = true;
        if (reload) {
            reload = false;
            load();
        } else if (happened) {
            happened = false;
            follow();
        } else {
            working = false;
        }
    }

    private void done() {
        working = false;
        work();
    }

    /** Reads everything again after a pause, so that no change is lost. */
    private void failed() {
        working = false;
        reload = true;
        if (!closed) {
            context.owner().setTimer(RETRY_MS, due -> work());
        }
    }

    private void load() {
        new FirstReading(files, found -> {
                    List<Name> served = served(known().services().keySet());
                    registrations = found.registrations();
                    noteEmptied(served, known().services().keySet());
                    Map<Name, InstanceFiles> all = new HashMap<>();
                    known().services().values().forEach(service -> all.putAll(service.files()));
                    follower.changed(all, true);
                    seen = EventPosition.after(found.revision());
                    seenRevision = found.revision();
                    happened = true;
                    tell(List.copyOf(watchers.keySet()));
                    done();
                    tellWaiting();
                })
                .start();
    }

    // Following changes

    private void follow() {
        Registrations into = known();
        files.ask(all(root, seen), (answer, reply) -> {
            if (!(reply instanceof Reply.EventPage page)) {
                // The next events are no longer kept: the view was too slow, or the state came from a checkpoint.
                failed();
                return;
            }
            Set<Name> touched = new LinkedHashSet<>();
            page.events().forEach(event -> touch(event, touched));
            if (reload) {
                // Permissions have changed. Read them again before any change of this page becomes visible.
                done();
                return;
            }
            List<Name> services =
                    touched.stream().map(Registrations::service).distinct().toList();
            List<Name> served = served(services);
            files.read(touched, into, page.end().revision(), () -> {
                noteEmptied(served, services);
                page.events().forEach(this::forgetIfDeleted);
                tellFollower(touched);
                seen = page.end();
                // The last revisions may have no events.
                seenRevision =
                        page.complete() ? Math.max(answer.revision(), seenRevision) : lastWholeRevision(page.end());
                happened |= !page.complete();
                tell(services);
                done();
                tellWaiting();
            });
        });
    }

    /** Those of {@code services} that have an instance. */
    private List<Name> served(Collection<Name> services) {
        return services.stream().filter(known()::hasInstances).toList();
    }

    private void noteEmptied(List<Name> servedBefore, Collection<Name> changed) {
        servedBefore.stream().filter(each -> !known().hasInstances(each)).forEach(emptied::add);
        served(changed).forEach(emptied::remove);
    }

    /** Whoever deletes the directory of a service has retired the service. */
    private void forgetIfDeleted(Event event) {
        if (event.type() == Event.Type.NODE_DELETED && event.name() != null) {
            emptied.remove(new Name(event.name()));
        }
    }

    private void tellFollower(Set<Name> touched) {
        Map<Name, InstanceFiles> changed = new HashMap<>();
        for (Name name : touched) {
            InstanceMark mark = InstanceMark.of(name);
            Name instance = mark == null ? name : mark.instanceOf(name);
            changed.put(instance, files(instance));
        }
        if (!changed.isEmpty()) {
            follower.changed(changed, false);
        }
    }

    /**
     * Reports every event as a change, even if the view did not change: an earlier read may already have included it.
     */
    private void tell(List<Name> services) {
        services.forEach(
                each -> List.copyOf(watchers.getOrDefault(each, Set.of())).forEach(Runnable::run));
    }

    private void tellWaiting() {
        List<Runnable> waiting = List.copyOf(caughtUp);
        caughtUp.clear();
        waiting.forEach(Runnable::run);
    }

    private void touch(Event event, Set<Name> touched) {
        if (event.name() == null || !CHANGES.contains(event.type())) {
            return;
        }
        Name name = new Name(event.name());
        Name above = name.parent();
        if (root.equals(above) && event.type() == Event.Type.ACL_CHANGED) {
            // This shows or hides everything in the directory.
            reload = true;
        } else if (above != null && root.equals(above.parent())) {
            touched.add(name);
        }
    }

    /** A page ends within a revision that has too many events. */
    private static long lastWholeRevision(EventPosition end) {
        return end.equals(end.wholeRevision()) ? end.revision() : end.revision() - 1;
    }

    private static Request.ReadEvents all(Name name, EventPosition from) {
        return new Request.ReadEvents(name, true, from, EVENTS_PAGE);
    }
}
