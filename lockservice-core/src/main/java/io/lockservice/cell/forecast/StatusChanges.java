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
import java.util.regex.Pattern;

/**
 * Recognises the writes that only change the status of an instance that exists: its drain, the result of its check, or what its program
 * reports. However many there are, they add only a bounded amount to each instance, so no limit has to refuse them.
 */
public final class StatusChanges {
    /** What {@link #bytesOf} returns for any other write. */
    public static final int NONE = -1;

    /** Enough for a reason of 256 characters that each need two escapes in JSON, and for the other fields. */
    private static final int MAX_BYTES = 3_600;

    /** A registration with the headers of its check. */
    private static final int MAX_OPERATIONS = 2;

    /** The server writes these fields last. A quotation mark within a text of JSON has an escape. */
    private static final Pattern STATUS = Pattern.compile(
            ",\"status\":\"[a-z]{2,8}\"(?:,\"reason\":\"(?:[^\"\\\\]++|\\\\.)*+\")?(?:,\"since\":[0-9]{1,19})?\\}");

    private StatusChanges() {}

    /** The length of the verdict that the write stores, or {@link #NONE}. */
    static int bytesOf(Footprint footprint, Namespace nodes) {
        int most = NONE;
        for (Operation each : footprint.operations()) {
            int bytes = footprint.operations().size() <= MAX_OPERATIONS ? bytesOf(each, nodes) : NONE;
            if (bytes == NONE) {
                return NONE;
            }
            most = Math.max(most, bytes);
        }
        return most;
    }

    private static int bytesOf(Operation operation, Namespace nodes) {
        Content content = operation.content();
        if (content == null
                || !operation.does(Action.WRITE)
                || !operation.node().isIn(Name.SERVICES)
                || !operation.attributes().isEmpty()) {
            return NONE;
        }
        Name name = operation.node();
        Node node = name.depth() == 3 ? nodes.find(name) : null;
        InstanceMark mark = InstanceMark.of(name);
        if (mark == InstanceMark.DRAIN || mark == InstanceMark.CHECK) {
            Name instance = mark.instanceOf(name);
            boolean isKnown = node != null || (InstanceMark.of(instance) == null && nodes.find(instance) != null);
            // An operator's drain also has the reason of the one that it replaces.
            return isKnown && content.length() <= 2 * MAX_BYTES ? content.length() : NONE;
        } else if (node == null) {
            return NONE;
        }
        String fields = withoutStatus(content);
        return fields.equals(withoutStatus(node.content())) ? content.length() - fields.length() : NONE;
    }

    private static String withoutStatus(Content registration) {
        String json = new String(registration.bytes(), StandardCharsets.ISO_8859_1);
        int start = json.lastIndexOf(",\"status\":\"");
        boolean hasStatus = start >= 0
                && json.length() - start <= MAX_BYTES
                && STATUS.matcher(json).region(start, json.length()).matches();
        return hasStatus ? json.substring(0, start) + "}" : json;
    }
}
