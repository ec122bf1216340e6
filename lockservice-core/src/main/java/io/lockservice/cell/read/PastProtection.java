package io.lockservice.cell.read;

import io.lockservice.api.Name;
import io.lockservice.api.history.Moment;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Acl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the ACLs of deleted nodes that still protect a name's versions, for one read. A node protects all versions of its name, and those
 * of the deleted names that inherit from it. Its deletion must not end that.
 */
final class PastProtection {
    private final State state;
    private final History history;

    /** Both are only looked up, never iterated. */
    private final Map<Name, List<PastVersion>> deletions = new HashMap<>();

    private final Map<Name, Map<String, Integer>> reaches = new HashMap<>();

    PastProtection(State state) {
        this.state = state;
        history = state.history();
    }

    /** The ACLs for reading that must all list a reader of the version at {@code index}, beside the name's present one. */
    List<String> readAcls(Name name, int index) {
        List<String> acls = new ArrayList<>();
        String own = history.at(name, index).acl().read();
        if (own != null) {
            acls.add(own);
        }
        reaches.computeIfAbsent(name, this::reachesOf).forEach((acl, newest) -> {
            if (index <= newest) {
                acls.add(acl);
            }
        });
        return acls;
    }

    /** The ACLs with which the name's nodes were deleted, from the version at {@code index} on. */
    List<Acl> atDeletions(Name name, int index) {
        return deletionsOf(name).stream()
                .filter(past -> history.versions().indexOf(past) >= index)
                .map(past -> past.version().acl())
                .toList();
    }

    /** For each ACL, the index of the newest version that it protects. */
    private Map<String, Integer> reachesOf(Name name) {
        Map<String, Integer> found = new LinkedHashMap<>();
        List<PastVersion> all = history.versions().of(name);
        for (int i = 0; i < all.size(); i++) {
            for (String acl : all.get(i).laterAcls()) {
                found.put(acl, i);
            }
        }
        deletionsOf(name).forEach(past -> add(found, past, history.versions().indexOf(past)));
        // Version 8 has noted no later ACLs, and a forgotten name has none. The directories' own versions tell them
        // while they are kept.
        for (Name above = state.rules().sourceOf(name);
                above != null;
                above = state.rules().sourceOf(above)) {
            for (PastVersion past : deletionsOf(above)) {
                int index = history.indexAt(
                        name, Moment.ofRevision(history.until(past).revision() - 1));
                if (history.at(name, index).kind() == null) {
                    add(found, past, index);
                }
            }
        }
        return found;
    }

    private static void add(Map<String, Integer> found, PastVersion deleted, int index) {
        String acl = deleted.version().acl().read();
        if (acl != null) {
            found.merge(acl, index, Math::max);
        }
    }

    /** The last versions of the name's deleted nodes that had ACLs. */
    private List<PastVersion> deletionsOf(Name name) {
        return deletions.computeIfAbsent(
                name,
                _ -> history.versions().of(name).stream()
                        .filter(past -> !past.version().acl().isOpen()
                                && history.after(past).kind() != past.version().kind())
                        .toList());
    }
}
