package io.lockservice.cell.table;

import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sizes of objects on a heap with compressed references, in bytes. */
public final class ObjectSizes {
    /** A string and its array, without the characters. */
    private static final int STRING = 44;

    private static final char LAST_OF_ONE_BYTE = 0xFF;

    private ObjectSizes() {}

    /** The size of a string. Null and the empty string are shared, and cost nothing. */
    public static int of(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return 0;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LAST_OF_ONE_BYTE) {
                return STRING + 2 * text.length();
            }
        }
        return STRING + text.length();
    }

    /** The size of a ledger, or 0 for null. */
    public static int of(@Nullable Ledger ledger) {
        return ledger == null ? 0 : 64 + of(ledger.attributes());
    }

    /** The size of attributes. */
    public static int of(Map<String, String> attributes) {
        int bytes = attributes.isEmpty() ? 0 : 160;
        for (Map.Entry<String, String> each : attributes.entrySet()) {
            bytes += 48 + of(each.getKey()) + of(each.getValue());
        }
        return bytes;
    }

    /** The size of a name. */
    public static int of(Name name) {
        return 16 + of(name.path());
    }

    /** The size of an event that shares nothing. */
    public static int of(Event event) {
        Stat stat = event.stat();
        return 64
                + of(event.principal())
                + of(event.client())
                + of(event.name())
                + of(event.session())
                + of(event.readAcl())
                + (stat == null
                        ? 0
                        : 128 + of(stat.ledger()) + of(stat.modifiedBy()) + of(stat.name()) + of(stat.owner()));
    }
}
