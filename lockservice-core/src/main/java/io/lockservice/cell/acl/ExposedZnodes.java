package io.lockservice.cell.acl;

import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the znodes whose own ACL denies what the cell's ACLs leave open to all. Only ZooKeeper's port obeys the ACL of a znode. */
public final class ExposedZnodes {
    private ExposedZnodes() {}

    /** Those among the nodes of a page of {@link AclPages}. The page begins after {@code after}, and ends with {@code last} unless that is null. */
    public static List<Name> in(State state, @Nullable Name after, @Nullable Name last) {
        Name reserved = state.namespace().root().child(Name.ZNODES).child("zookeeper");
        List<Name> exposed = new ArrayList<>();
        Iterator<Name> names = state.namespace().namesAfter(after);
        // The state may have changed since the page was read, so its last node may be gone.
        for (int i = 0; i < 2 * AclPages.NODES_LOOKED_AT && names.hasNext(); i++) {
            Name name = names.next();
            if (name.isIn(Name.ZNODES)
                    && !reserved.isAbove(name)
                    && isExposed(state.namespace().at(name))) {
                exposed.add(name);
            }
            if (name.equals(last)) {
                break;
            }
        }
        return exposed;
    }

    /** A writer can also replace the attribute, and so needs every permission. */
    private static boolean isExposed(Node node) {
        String words = node.ledger() == null ? null : node.ledger().attributes().get(Ledger.ZNODE_ACL);
        return words != null
                && ((node.acl().read() == null && !givesAll(words, "r"))
                        || (node.acl().write() == null && !givesAll(words, "rwcda")));
    }

    private static boolean givesAll(String words, String permissions) {
        return permissions.chars().allMatch(letter -> words.contains(" " + (char) letter + ":world:anyone"));
    }
}
