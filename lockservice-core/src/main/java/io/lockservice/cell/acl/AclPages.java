package io.lockservice.cell.acl;

import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Lists all that decides who may do what. That needs a look at every node, so each page looks at only a part of them. */
public final class AclPages {
    /** The maximum number of nodes that one page examines. That takes a few milliseconds. */
    public static final int NODES_LOOKED_AT = 10_000;

    private final State state;
    private final AclFiles files;

    public AclPages(State state, AclFiles files) {
        this.state = state;
        this.files = files;
    }

    public Reply.AclPage answer(Request.CheckAcls request) {
        List<NamedAcls> rules = request.after() == null ? state.rules().all() : List.of();
        List<NamedAcls> nodes = new ArrayList<>();
        List<Reply.AclFile> listed = new ArrayList<>();
        long bytes = rules.stream().mapToLong(ReplySize::of).sum();
        Iterator<Name> names = state.namespace().namesAfter(request.after());
        Name last = null;
        for (int i = 0; names.hasNext() && i < NODES_LOOKED_AT && (i == 0 || bytes < ReplySize.PAGE_BYTES); i++) {
            last = names.next();
            Node node = state.namespace().at(last);
            Name directory = last.parent();
            if (directory == null || !node.acl().equals(state.aclOf(directory))) {
                nodes.add(node.acl().at(last));
                bytes += ReplySize.of(nodes.getLast());
            }
            if (last.isIn(NamedAcls.DIRECTORY) && last.depth() == 2 && !node.isDirectory()) {
                listed.add(new Reply.AclFile(last.leaf(), List.copyOf(files.principals(last.leaf()))));
                bytes += ReplySize.of(listed.getLast());
            }
        }
        return new Reply.AclPage(
                state.hasStrictAcls(), rules, List.copyOf(nodes), List.copyOf(listed), names.hasNext() ? last : null);
    }
}
