package io.lockservice.cell.read;

import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of the nodes below a name. It has what the caller would find by listing each directory that it may read.
 *
 * <p>The walk jumps over all that is below a node which the caller may not read, and does not count the jump. So neither the cursor nor
 * the length of a page depends on what is hidden.
 */
public final class Descendants {
    /** How many nodes a search looks at for one page. */
    public static final int MAX_EXAMINED = 5_000;

    private final Namespace namespace;
    private final Request.ListDescendants request;
    private final Predicate<Name> maySee;
    private final String wanted;
    private Iterator<Name> names;

    /** The caller may list this directory, and all between it and the top. Most nodes have the same parent as the one before. */
    private Name listable;

    Descendants(Namespace namespace, Request.ListDescendants request, Predicate<Name> maySee) {
        this.namespace = namespace;
        this.request = request;
        this.maySee = maySee;
        wanted = folded(request.contains());
        names = namespace.namesAfter(request.name().child(request.after()));
        listable = request.name();
    }

    /** The caller's right to read the top has been checked. */
    Reply page() {
        Node top = namespace.find(request.name());
        if (top == null) {
            return new Reply.Failed(Problem.noSuchNode(request.name()));
        }
        List<Reply.Descendant> found = new ArrayList<>();
        long bytes = 0;
        String reached = request.after();
        Name name = next();
        for (int examined = 0; name != null && examined < MAX_EXAMINED && found.size() < request.limit(); examined++) {
            String below = name.path().substring(request.name().path().length() + 1);
            if (wanted.isEmpty() || folded(below).contains(wanted)) {
                Reply.Descendant entry = entry(namespace.at(name));
                bytes += ReplySize.withContent(entry);
                if (bytes > ReplySize.PAGE_BYTES && !found.isEmpty()) {
                    break;
                }
                found.add(entry);
            }
            reached = below;
            name = next();
        }
        return new Reply.Descendants(top.stat(), List.copyOf(found), name == null ? null : reached);
    }

    private Reply.Descendant entry(Node node) {
        return maySee.test(node.name())
                ? new Reply.Descendant(
                        node.stat(), true, request.content() && !node.isDirectory() ? node.content() : null)
                : new Reply.Descendant(node.stat().withoutContent(), false, null);
    }

    /** The next name that the caller may know, or null at the end of the tree. */
    private @Nullable Name next() {
        while (names.hasNext()) {
            Name name = names.next();
            if (!request.name().isAbove(name)) {
                return null;
            }
            Name hiding = hiding(name);
            if (hiding == null) {
                return name;
            }
            names = namespace.namesBeyond(hiding);
        }
        return null;
    }

    /** The highest node between the top and {@code name} that the caller may not read, or null. */
    private @Nullable Name hiding(Name name) {
        String path = name.path();
        while (!listable.isAbove(name)) {
            listable = Check.present(listable.parent(), "the top is above all names of the walk");
        }
        for (int end = path.indexOf('/', listable.path().length() + 1); end > 0; end = path.indexOf('/', end + 1)) {
            Name above = new Name(path.substring(0, end));
            if (!maySee.test(above)) {
                return above;
            }
            listable = above;
        }
        return null;
    }

    /** Upper case, because the lower case of a Greek sigma depends on its place in a word. */
    private static String folded(String text) {
        return text.toUpperCase(Locale.ROOT);
    }
}
