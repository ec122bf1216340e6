package io.lockservice.server.dns;

import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The DNS view of a service, or of one instance of it. Immutable. */
final class Offer {
    private final Targets all;
    private final Targets ipv4;
    private final Targets ipv6;
    private final Map<String, Offer> instances = new HashMap<>();

    private final Map<String, Offer> tags = new HashMap<>();

    private Offer(List<Target> targets) {
        all = new Targets(targets);
        ipv4 = new Targets(only(targets, Target::isIpv4));
        ipv6 = new Targets(only(targets, Target::isIpv6));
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
        named.forEach((id, same) -> service.instances.put(id, new Offer(same)));
        tagged.forEach((tag, same) -> service.tags.put(tag, new Offer(same)));
        return service;
    }

    private static List<Target> only(List<Target> targets, Predicate<Target> wanted) {
        return targets.stream().filter(wanted).toList();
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
        return instances.getOrDefault(id, NONE);
    }

    /** The instances with the tag that has this label. {@link #NONE} if there are none. */
    Offer tagged(String label) {
        return tags.getOrDefault(label, NONE);
    }

    boolean hasTags() {
        return !tags.isEmpty();
    }

    /** A service without instances. */
    static final Offer NONE = new Offer(List.of());
}
