package io.lockservice.leader.cache;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sessions that may have cache entries from an earlier leader, with the event that announces this leader to them. They are grouped by
 * principal, because each waiting write asks again after each acknowledgement, and a principal may have thousands.
 */
final class FailoverAcks {
    private final UnaryOperator<String> principalOf;
    private final Map<String, String> principals = new HashMap<>();
    private final Map<String, Map<String, Long>> byPrincipal = new LinkedHashMap<>();

    FailoverAcks(UnaryOperator<String> principalOf) {
        this.principalOf = principalOf;
    }

    void put(String session, long seq) {
        String principal = principals.computeIfAbsent(session, principalOf);
        byPrincipal.computeIfAbsent(principal, _ -> new LinkedHashMap<>()).put(session, seq);
    }

    /** Removes a session that has acknowledged its events up to {@code acknowledged}, if that is enough. Returns whether it was the last. */
    boolean heard(String session, long acknowledged) {
        String principal = principals.get(session);
        Map<String, Long> sessions = principal == null ? Map.of() : byPrincipal.getOrDefault(principal, Map.of());
        Long seq = sessions.get(session);
        if (seq == null || acknowledged < seq) {
            return false;
        }
        remove(session);
        return isEmpty();
    }

    void remove(String session) {
        String principal = principals.remove(session);
        if (principal != null) {
            byPrincipal.computeIfPresent(principal, (_, sessions) -> {
                sessions.remove(session);
                return sessions.isEmpty() ? null : sessions;
            });
        }
    }

    /** Removes the first sessions of each principal that no longer have their cache entries. Nobody waits for those behind one that has. */
    void removeFirstIf(CacheEntries.GivenUp givenUp) {
        List<String> gone = new ArrayList<>();
        for (Map<String, Long> sessions : byPrincipal.values()) {
            sessions.entrySet().stream()
                    .takeWhile(each -> givenUp.has(each.getKey(), each.getValue()))
                    .forEach(each -> gone.add(each.getKey()));
        }
        gone.forEach(this::remove);
    }

    /** A session of one of these principals, or null if there is none. */
    @Nullable
    String anyOf(Predicate<String> isConcerned) {
        for (Map.Entry<String, Map<String, Long>> each : byPrincipal.entrySet()) {
            if (isConcerned.test(each.getKey())) {
                return each.getValue().keySet().iterator().next();
            }
        }
        return null;
    }

    boolean isEmpty() {
        return principals.isEmpty();
    }
}
