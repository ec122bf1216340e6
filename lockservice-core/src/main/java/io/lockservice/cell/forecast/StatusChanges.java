package io.lockservice.cell.forecast;

import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.Operation;
import java.nio.charset.StandardCharsets;

/**
 * Recognises the writes that only change the status of an instance that exists: its drain, the result of its check, or what its program
 * reports. However many there are, they add only a bounded amount to each instance, so no limit has to refuse them.
 */
final class StatusChanges {
    /** Enough for a reason of 256 characters that all need an escape in JSON, and for the other fields. */
    private static final int MOST_BYTES = 2_500;

    /** A registration with the headers of its check. */
    private static final int MOST_OPERATIONS = 2;

    private StatusChanges() {}

    static boolean is(Footprint footprint, Namespace nodes) {
        int count = footprint.operations().size();
        return count > 0 && count <= MOST_OPERATIONS && !footprint.any(each -> !is(each, nodes));
    }

    private static boolean is(Operation operation, Namespace nodes) {
        Content content = operation.content();
        if (content == null
                || !operation.does(Action.WRITE)
                || !operation.node().isIn(Node.SERVICES)
                || !operation.attributes().isEmpty()) {
            return false;
        }
        Name name = operation.node();
        InstanceMark mark = InstanceMark.of(name);
        if (mark == InstanceMark.DRAIN || mark == InstanceMark.CHECK) {
            Name instance = mark.instanceOf(name);
            return content.length() <= MOST_BYTES && InstanceMark.of(instance) == null && nodes.find(instance) != null;
        }
        Node node = name.depth() == 3 ? nodes.find(name) : null;
        return node != null && withoutStatus(node.content()).equals(withoutStatus(content));
    }

    /** The server writes the fields of the status last, after the weight. A quotation mark within a text of JSON has an escape. */
    private static String withoutStatus(Content registration) {
        String json = new String(registration.bytes(), StandardCharsets.ISO_8859_1);
        int status = json.lastIndexOf(",\"status\":\"");
        boolean hasStatus = status > json.lastIndexOf("\"weight\":") && json.length() - status <= MOST_BYTES;
        return hasStatus ? json.substring(0, status) + "}" : json;
    }
}
