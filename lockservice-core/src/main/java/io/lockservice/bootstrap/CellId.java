package io.lockservice.bootstrap;

import java.util.HexFormat;

/**
 * The identity of a cell. Each bootstrap and each restore makes a new one, so it tells cells of the same name apart.
 *
 * @param bits 64 random bits
 */
public record CellId(long bits) {
    /** The replica knows no id: it is empty, or its cell has not yet reached a version with ids. */
    public static final CellId NONE = new CellId(0);

    /** The replica has a restored backup, and waits for the cell that will continue from it. */
    public static final CellId RESTORED = new CellId(1);

    /** Whether this is the id of a cell. */
    public boolean isKnown() {
        return bits != NONE.bits && bits != RESTORED.bits;
    }

    /** The 16 hexadecimal digits that operators and clients see. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(bits);
    }
}
