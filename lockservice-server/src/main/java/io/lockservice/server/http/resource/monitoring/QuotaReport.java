package io.lockservice.server.http.resource.monitoring;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply.Use;
import io.lockservice.api.SessionOwner;
import io.lockservice.server.http.json.JsonText;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;

/** Gathers the largest users of each quota, and writes them as JSON. Not thread-safe. */
final class QuotaReport {
    private static final Comparator<Use> LARGEST_FIRST = Comparator.comparingLong(Use::used)
            .reversed()
            .thenComparing(Use::name)
            .thenComparing(Use::kind);

    /** A quota, and whether each replica counts it for its own clients. */
    record Quota(String name, long limit, boolean isOfReplica) {}

    private final int mostUsers;
    private final Map<String, TreeSet<Use>> users = new HashMap<>();
    private final Map<String, Long> totals = new HashMap<>();
    private final Set<String> principals = new HashSet<>(Set.of(ClientCall.ANONYMOUS));

    QuotaReport(int mostUsers) {
        this.mostUsers = mostUsers;
    }

    void add(List<Use> uses) {
        for (Use use : uses) {
            if (use.kind().equals(Use.ALL)) {
                totals.put(use.quota(), use.used());
                continue;
            }
            TreeSet<Use> largest = users.computeIfAbsent(use.quota(), _ -> new TreeSet<>(LARGEST_FIRST));
            // Several pages can have the same lock, at different moments.
            if (largest.size() < mostUsers || LARGEST_FIRST.compare(use, largest.last()) < 0) {
                largest.removeIf(
                        other -> other.name().equals(use.name()) && other.kind().equals(use.kind()));
                largest.add(use);
            }
            if (largest.size() > mostUsers) {
                largest.pollLast();
            }
        }
    }

    /** The state knows the creator of a node only by a hash. These are names that it may stand for. */
    void know(Collection<String> names) {
        principals.addAll(names);
    }

    void write(JsonGenerator json, List<Quota> quotas) {
        Map<String, String> names = new HashMap<>();
        principals.forEach(name -> names.put(SessionOwner.endFor(name), name));
        JsonText.objects(json, "quotas", quotas, (each, quota) -> {
            each.writeStringProperty("quota", quota.name());
            each.writeStringProperty("scope", quota.isOfReplica() ? "replica" : "cell");
            each.writeNumberProperty("limit", quota.limit());
            JsonText.known(each, "used", totals.getOrDefault(quota.name(), -1L));
            List<Use> largest = List.copyOf(users.getOrDefault(quota.name(), new TreeSet<>(LARGEST_FIRST)));
            JsonText.objects(each, "users", largest, (user, use) -> {
                String name = use.kind().equals(Use.OWNER) ? names.get(use.name()) : null;
                user.writeStringProperty("kind", name == null ? use.kind() : Use.PRINCIPAL);
                user.writeStringProperty("name", name == null ? use.name() : name);
                user.writeNumberProperty("used", use.used());
            });
        });
    }
}
