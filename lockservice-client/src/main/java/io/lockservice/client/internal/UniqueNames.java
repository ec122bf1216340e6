package io.lockservice.client.internal;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Names for the nodes of recipes. */
public final class UniqueNames {
    private UniqueNames() {}

    /** A component that no other program chooses. It follows from a new idempotency key of the client, so that a seed repeats it in tests. */
    public static String from(String newKey) {
        return UUID.nameUUIDFromBytes(newKey.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
