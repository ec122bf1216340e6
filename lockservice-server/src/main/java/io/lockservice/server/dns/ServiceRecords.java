package io.lockservice.server.dns;

import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The DNS view of a service, or of one instance of it. It never changes. Threading: one event loop. */
final class ServiceRecords {
    private final WeightedInstances all;
    private final WeightedInstances ipv4;
    private final WeightedInstances ipv6;
    private final Map<String, List<InstanceRecords>> named = new HashMap<>();
    private final Map<String, List<InstanceRecords>> tagged = new HashMap<>();

    /** Made on demand, because a service with thousands of instances may change between any two queries. */
    private final Map<String, ServiceRecords> tags = new HashMap<>();

    private final List<Registered> registered;

    /** The tags that have dots, each written backwards, so that those with the same end are neighbours. Made on demand too. */
    private @Nullable TreeSet<String> dottedTags;

    private ServiceRecords(List<InstanceRecords> targets) {
        this(targets, List.of());
    }

    private ServiceRecords(List<InstanceRecords> targets, List<Registered> registered) {
        this.registered = registered;
        all = new WeightedInstances(targets);
        ipv4 = only(targets, InstanceRecords::isIpv4);
        ipv6 = only(targets, InstanceRecords::isIpv6);
    }

    /**
     * A service with all instances of {@code registered} that DNS can represent. Their names are below {@code parent}, a fully
     * qualified name.
     */
    static ServiceRecords of(List<Registered> registered, String parent) {
        Map<String, List<Registered>> labels =
                registered.stream().collect(Collectors.groupingBy(each -> DnsLabel.of(each.id())));
        Map<String, List<InstanceRecords>> named = new HashMap<>();
        Map<String, List<InstanceRecords>> tagged = new HashMap<>();
        List<InstanceRecords> targets = new ArrayList<>();
        for (Registered each : registered) {
            String label = DnsLabel.of(each.id());
            boolean isTwin = labels.getOrDefault(label, List.of()).size() > 1;
            // Instances whose ids have the same label need different names. Otherwise, clients could combine the port
            // of one with the address of another.
            InstanceRecords target = InstanceRecords.of(each, isTwin ? DnsLabel.ofTwin(each) : label, parent);
            if (target != null) {
                targets.add(target);
                each.instance().tags().stream()
                        .map(DnsLabel::of)
                        .distinct()
                        .forEach(tag -> tagged.computeIfAbsent(tag, _ -> new ArrayList<>())
                                .add(target));
                named.computeIfAbsent(target.id(), _ -> new ArrayList<>()).add(target);
                if (isTwin) {
                    named.computeIfAbsent(label, _ -> new ArrayList<>()).add(target);
                }
            }
        }
        ServiceRecords service = new ServiceRecords(targets, registered);
        service.named.putAll(named);
        service.tagged.putAll(tagged);
        return service;
    }

    private WeightedInstances only(List<InstanceRecords> targets, Predicate<InstanceRecords> wanted) {
        List<InstanceRecords> some = targets.stream().filter(wanted).toList();
        return some.size() == targets.size() ? all : new WeightedInstances(some);
    }

    /** Whether DNS has no records for it. */
    boolean isEmpty() {
        return all.isEmpty();
    }

    WeightedInstances all() {
        return all;
    }

    /** Whether no instance has an IP address, so that queries for an address must be answered with an alias. */
    boolean hasHostNamesOnly() {
        return !all.isEmpty() && ipv4.isEmpty() && ipv6.isEmpty();
    }

    WeightedInstances ipv4() {
        return ipv4;
    }

    WeightedInstances ipv6() {
        return ipv6;
    }

    /** The instance with this name, as {@link DnsLabel#fold} returns it. {@link #NONE} if it does not exist. */
    ServiceRecords instance(String id) {
        List<InstanceRecords> same = named.get(id);
        return same == null ? NONE : new ServiceRecords(same);
    }

    /** The instances with the tag that has this label. {@link #NONE} if there are none. */
    ServiceRecords tagged(String label) {
        List<InstanceRecords> same = tagged.get(label);
        return same == null ? NONE : tags.computeIfAbsent(label, _ -> new ServiceRecords(same));
    }

    /** Whether a tag ends with a dot and {@code name}, as {@code v1.2} does for {@code 2}. */
    boolean hasTagBelow(String name) {
        if (dottedTags == null) {
            dottedTags = registered.stream()
                    .flatMap(each -> each.instance().tags().stream())
                    .filter(tag -> tag.contains("."))
                    .map(tag -> backwards(DnsLabel.fold(tag)))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
        String end = backwards("." + name);
        String nearest = dottedTags.ceiling(end);
        return nearest != null && nearest.startsWith(end);
    }

    private static String backwards(String text) {
        return new StringBuilder(text).reverse().toString();
    }

    boolean hasTags() {
        return !tagged.isEmpty();
    }

    /** A service without instances. */
    static final ServiceRecords NONE = new ServiceRecords(List.of());
}
