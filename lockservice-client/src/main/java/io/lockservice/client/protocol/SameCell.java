package io.lockservice.client.protocol;

import io.lockservice.client.transport.Response;
import java.util.Collections;
import java.util.Set;

/**
 * Detects whether answers still come from the same cell. If a cell loses its data, it is created again with the same name and
 * addresses, and counts revisions from the start. A revision of the old cell then means nothing in the new one, even if the new
 * one has passed it. For answers to {@code GET /v1/events}, as JSON, to {@code GET /v1/cell}, and with the changes of a
 * service. Not thread-safe.
 */
public final class SameCell {
    private static final String DATA = "Lockservice-Data";

    private Set<String> data = Set.of();
    private long revision = -1;

    /** Whether {@code response} has the ids of the cell's data. */
    public static boolean isNamedIn(Response response) {
        return response.header(DATA) != null;
    }

    /** The ids of the cell's data in {@code response}. */
    public static Set<String> dataIn(Response response) {
        String names = response.header(DATA);
        return names == null ? Set.of() : Set.of(names.split(","));
    }

    /**
     * Whether {@code response} comes from the same cell as the one before; true for the first. Replicas are replaced one at a
     * time, so the ids of their data in two answers of one cell always overlap. If a replica does not send these ids, the
     * revision decides: it never decreases in one cell.
     */
    public boolean isStill(Response response) {
        return isStill(response, Set.of());
    }

    /** The same for answers between which all replicas may have been replaced. {@code ofOneCell} has ids that one cell has had. */
    public boolean isStill(Response response, Set<String> ofOneCell) {
        Set<String> dataNow = dataIn(response);
        boolean isLinked = !Collections.disjoint(data, ofOneCell) && !Collections.disjoint(dataNow, ofOneCell);
        long revisionNow = response.number("Lockservice-Revision", revision);
        boolean isNamed = !data.isEmpty() && !dataNow.isEmpty();
        boolean isStill = isNamed ? isLinked || !Collections.disjoint(data, dataNow) : revisionNow >= revision;
        data = isStill && dataNow.isEmpty() ? data : dataNow;
        revision = revisionNow;
        return isStill;
    }
}
