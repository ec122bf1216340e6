package io.lockservice.server.dns;

import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The DNS view of a service, or of one instance of it. It never changes. Threading: one event loop. */
final class Offer {
    private final Targets all;
    private final Targets ipv4;
    private final Targets ipv6;
    private final Map<String, List<Target>> named = new HashMap<>();
    private final Map<String, List<Target>> tagged = new HashMap<>();

    /** Made on demand, because a service with thousands of instances may change between any two queries. */
    private final Map<String, Offer> tags = new HashMap<>();

    private Offer(List<Target> targets) {
        all = new Targets(targets);
        ipv4 = only(targets, Target::isIpv4);
        ipv6 = only(targets, Target::isIpv6);
    }

    /**
     * The service {@code serviceName}, a fully qualified name, with all instances of {@code registered} that DNS can
     * represent.
     */
    static Offer of(List<Registered> registered, String serviceName) {
        Map<String, List<Registered>> labels =
                registered.stream().collect(Collectors.groupingBy(each -> DnsLabel.of(each.id())));
        Map<String, List<Target>> named = new HashMap<>();
        Map<String, List<Target>> tagged = new HashMap<>();
        List<Target> targets = new ArrayList<>();
        for (Registered each : registered) {
            String label = DnsLabel.of(each.id());
            boolean isTwin = labels.getOrDefault(label, List.of()).size() > 1;
            // Instances whose ids have the same label need different names. Otherwise, clients could combine the port
            // of one with the address of another.
            Target target = Target.of(each, isTwin ? DnsLabel.ofTwin(each) : label, serviceName);
            if (target != null) {
                targets.add(target);
                each.instance().tags().stream()
                        .map(DnsLabel::of)
                        .distinct()
                        .forEach(tag -> tagged.computeIfAbsent(tag, none -> new ArrayList<>())
                                .add(target));
                named.computeIfAbsent(target.id(), none -> new ArrayList<>()).add(target);
                if (isTwin) {
                    named.computeIfAbsent(label, none -> new ArrayList<>()).add(target);
                }
            }
        }
        Offer service = new Offer(targets);
        service.named.putAll(named);
        service.tagged.putAll(tagged);
        return service;
    }

    private Targets only(List<Target> targets, Predicate<Target> wanted) {
        List<Target> some = targets.stream().filter(wanted).toList();
        return some.size() == targets.size() ? all : new Targets(some);
    }

    /** Whether DNS has no records for it. */
    boolean isEmpty() {
        return all.isEmpty();
    }

    Targets all() {
        return all;
    }

    /** Whether no instance has an IP address, so that queries for an address must be answered with an alias. */
    boolean hasHostNamesOnly() {
        return !all.isEmpty() && ipv4.isEmpty() && ipv6.isEmpty();
    }

    Targets ipv4() {
        return ipv4;
    }

    Targets ipv6() {
        return ipv6;
    }

    /** The instance with this name, as {@link DnsLabel#fold} returns it. {@link #NONE} if it does not exist. */
    Offer instance(String id) {
        List<Target> same = named.get(id);
        return same == null ? NONE : new Offer(same);
    }

    /** The instances with the tag that has this label. {@link #NONE} if there are none. */
    Offer tagged(String label) {
        List<Target> same = tagged.get(label);
        return same == null ? NONE : tags.computeIfAbsent(label, first -> new Offer(same));
    }

    boolean hasTags() {
        return !tagged.isEmpty();
    }

    /** A service without instances. */
    static final Offer NONE = new Offer(List.of());
}
