package io.lockservice.cell.table;

import io.lockservice.api.Name;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import org.jspecify.annotations.Nullable;

/** The sizes of objects on a heap with compressed references, in bytes. */
public final class Heap {
    /** A string and its array, without the characters. */
    private static final int STRING = 44;

    private static final char LAST_OF_ONE_BYTE = 0xFF;

    private Heap() {}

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
                + (stat == null ? 0 : 120 + of(stat.modifiedBy()) + of(stat.name()) + of(stat.owner()));
    }
}
