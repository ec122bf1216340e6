package io.lockservice.server.registry;

import io.lockservice.api.Name;
import io.lockservice.api.Stat;
import io.lockservice.cell.StateMachine;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides who may use a label for which several names of services compete. ACLs tell {@code A-web} from {@code a-web}, but host
 * names do not. So one name owns the label, and another shares it only if its writers could as well write the owner. Not thread-safe.
 */
final class ServiceLabels {
    private final StateMachine state;
    private final Name root;
    private final UnaryOperator<String> labelOf;

    /** The directories whose names are not their labels. Empty ones count, so that an outage costs no service its label. */
    private final Map<String, Set<Name>> converted = new HashMap<>();

    /** The owner has the most specific rule, because only operators make rules. Among equals, the oldest directory wins. */
    private record Claim(Name service, int ruleLength, long created) {
        static final Comparator<Claim> BEST_FIRST = Comparator.comparingInt(Claim::ruleLength)
                .reversed()
                .thenComparingLong(Claim::created)
                .thenComparing(Claim::service);
    }

    ServiceLabels(StateMachine state, UnaryOperator<String> labelOf) {
        this.state = state;
        this.root = state.root().child(Name.SERVICES);
        this.labelOf = labelOf;
    }

    /** Notes whether the directory of a service exists. Returns its label. */
    String update(Name service, boolean exists) {
        String label = labelOf.apply(service.leaf());
        if (!label.equals(service.leaf())) {
            Set<Name> names = converted.computeIfAbsent(label, _ -> new HashSet<>());
            if (exists) {
                names.add(service);
            } else {
                names.remove(service);
            }
            if (names.isEmpty()) {
                converted.remove(label);
            }
        }
        return label;
    }

    /** Whether the name of some service is converted to this label. */
    boolean isContested(String label) {
        return converted.containsKey(label);
    }

    /** The services that may use a valid label, its owner first. They need not exist. */
    List<Name> users(String label) {
        Name same = root.child(label);
        return isContested(label) ? users(label, same) : List.of(same);
    }

    /** Whether a service may use its label, even if this replica does not have its directory yet. */
    boolean mayUseLabel(Name service) {
        return users(labelOf.apply(service.leaf()), service).contains(service);
    }

    private List<Name> users(String label, Name candidate) {
        // The label itself always competes, so that a rule protects a service before its first start.
        List<Name> ranked = Stream.concat(
                        Stream.of(root.child(label), candidate), converted.getOrDefault(label, Set.of()).stream())
                .distinct()
                .map(this::claim)
                .sorted(Claim.BEST_FIRST)
                .map(Claim::service)
                .toList();
        Name owner = ranked.getFirst();
        return ranked.stream()
                .filter(each -> each.equals(owner) || state.hasOnlyWritersOf(each, owner))
                .toList();
    }

    private Claim claim(Name service) {
        Name rule = state.ruleFor(service);
        Stat directory = state.stat(service);
        int length = rule == null ? 0 : rule.leaf().length();
        boolean isExact = service.equals(rule) && !service.leaf().endsWith("*");
        return new Claim(
                service,
                isExact ? Integer.MAX_VALUE : length,
                directory == null ? Long.MAX_VALUE : directory.instance());
    }
}
