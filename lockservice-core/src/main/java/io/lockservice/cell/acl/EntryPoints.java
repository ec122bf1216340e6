package io.lockservice.cell.acl;

import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.cell.state.State;
import io.lockservice.request.NameRange;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where a principal can begin to look around: the root, and the nodes that a rule lets it read in directories that it may not list. Nodes
 * with ACLs of their own are left out, because only a look at every node would find them.
 */
public record EntryPoints(State state, Rights rights) {
    /** The maximum number of nodes that one answer examines. */
    private static final int MAX = 1_000;

    /** In name order. */
    public List<Name> of(String principal) {
        Stream<Name> ruled = state.rules().all().stream()
                .map(NamedAcls::name)
                .filter(rule -> isBehindClosedDirectory(rule, principal))
                // The many nodes of one prefix must not crowd out a team's directory.
                .sorted(Comparator.comparing(NameRange::isPrefix))
                .flatMap(this::nodesOf)
                .limit(MAX);
        return Stream.concat(Stream.of(state.namespace().root()), ruled)
                .filter(name -> state.namespace().find(name) != null && rights.maySee(name, principal))
                .distinct()
                .sorted()
                .toList();
    }

    private boolean isBehindClosedDirectory(Name rule, String principal) {
        Name directory = rule.parent();
        return directory != null && rights.maySee(rule, principal) && !rights.maySee(directory, principal);
    }

    private Stream<Name> nodesOf(Name rule) {
        if (!NameRange.isPrefix(rule)) {
            return Stream.of(rule);
        }
        Name directory = NameRange.homeOf(rule);
        String start = rule.leaf().substring(0, rule.leaf().length() - NameRange.ANY_END.length());
        Stream<Name> longer = Stream.iterate(
                        state.namespace().children(directory, start, 1),
                        next -> !next.isEmpty() && next.getFirst().name().leaf().startsWith(start),
                        last -> state.namespace()
                                .children(directory, last.getFirst().name().leaf(), 1))
                .map(next -> next.getFirst().name());
        return Stream.concat(Stream.of(directory.child(start)), longer);
    }
}
