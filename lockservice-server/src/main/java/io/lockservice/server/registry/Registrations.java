package io.lockservice.server.registry;

import io.lockservice.api.Name;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The services that have files, by their names and by their DNS labels. Not thread-safe. */
final class Registrations {
    private final Map<Name, KnownService> services = new HashMap<>();
    private final Map<String, Labelled> labelled = new HashMap<>();
    private final Predicate<Name> isForAll;
    private long forgottenRevision;
    private int unchecked;

    /** Services that have the same DNS label. */
    private static final class Labelled {
        private final NavigableSet<Name> names = new TreeSet<>();
        private @Nullable List<Registered> instances;
    }

    /**
     * Empty. Counts every service as changed at {@code revision}, because earlier changes are unknown.
     *
     * @param isForAll whether everybody may read an instance
     */
    Registrations(long revision, Predicate<Name> isForAll) {
        this.isForAll = isForAll;
        forgottenRevision = revision;
    }

    /** The services by the names of their directories. */
    Map<Name, KnownService> services() {
        return services;
    }

    /** The number of instances whose check no replica can run. */
    int unchecked() {
        return unchecked;
    }

    boolean hasInstances(Name service) {
        KnownService found = services.get(service);
        return found != null && found.hasInstances();
    }

    /** The files about an instance. */
    InstanceFiles files(Name instance) {
        KnownService found = services.get(service(instance));
        return found == null ? InstanceFiles.NONE : found.files().getOrDefault(instance, InstanceFiles.NONE);
    }

    /**
     * The instances of all services with this DNS label, see {@link DnsLabel#of}, that are up and that everybody may read. Returns
     * the same list until one of them changes.
     */
    List<Registered> labelled(String label) {
        Labelled found = labelled.get(label);
        if (found == null) {
            return List.of();
        }
        List<Registered> instances = found.instances;
        if (instances == null) {
            instances = found.names.stream()
                    .map(services::get)
                    .flatMap(service -> service.listing().up().stream())
                    .toList();
            found.instances = instances;
        }
        return instances;
    }

    /** The revision of the service's last change, or a later one if the exact revision is unknown. */
    long changedRevision(Name service) {
        KnownService found = services.get(service);
        return found == null ? forgottenRevision : found.changedRevision();
    }

    /**
     * Sets the files of an instance as of {@code revision}. This counts as a change of the service even if there were no files and are
     * none: another replica may have seen some in between.
     */
    void put(Name instance, InstanceFiles now, long revision) {
        Name name = service(instance);
        KnownService service = services.computeIfAbsent(name, none -> new KnownService(forgottenRevision, isForAll));
        unchecked += (now.isUnchecked() ? 1 : 0) - (files(instance).isUnchecked() ? 1 : 0);
        service.put(instance, now, revision);
        if (service.files().isEmpty()) {
            // Only one revision is kept for all services without instances, so that old names do not fill the memory.
            services.remove(name);
            forgottenRevision = Math.max(forgottenRevision, service.changedRevision());
        }
        relabel(name);
    }

    /** Callers may see other instances of a service from {@code revision} on. */
    void rightsChanged(Name name, long revision) {
        KnownService service = services.get(name);
        if (service == null) {
            forgottenRevision = revision;
        } else {
            service.rightsChanged(revision);
            relabel(name);
        }
    }

    /** Updates the DNS label of a service that has changed. */
    private void relabel(Name service) {
        String label = DnsLabel.of(service.leaf());
        Labelled there = labelled.computeIfAbsent(label, none -> new Labelled());
        there.instances = null;
        if (services.containsKey(service)) {
            there.names.add(service);
        } else if (there.names.remove(service) && there.names.isEmpty()) {
            labelled.remove(label);
        }
    }

    static Name service(Name instance) {
        Name service = instance.parent();
        if (service == null) {
            throw new IllegalArgumentException(instance + " is in no service");
        }
        return service;
    }
}
