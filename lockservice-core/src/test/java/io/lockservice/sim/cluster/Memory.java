package io.lockservice.sim.cluster;

/**
 * Limits the number of call outcomes that a cell keeps, and of commands between two checkpoints. The production code is compiled to ask
 * this class, because a simulated run has too few calls to reach the real limits.
 */
public final class Memory {
    private static final int SHORT = 14;
    private static final long FEW_COMMANDS = 400;

    private static final ThreadLocal<Boolean> IS_SHORT = ThreadLocal.withInitial(() -> false);
    private static final ThreadLocal<Boolean> HAS_FEW_COMMANDS = ThreadLocal.withInitial(() -> false);

    private Memory() {}

    /** Sets whether cells that run in this thread keep only a few outcomes. */
    public static void shorten(boolean isShort) {
        IS_SHORT.set(isShort);
    }

    /** The limit to use in place of {@code usual}. */
    public static int of(int usual) {
        return IS_SHORT.get() ? SHORT : usual;
    }

    /** Sets whether cells that run in this thread reach the limit of commands, so that they write early checkpoints. */
    public static void limitCommands(boolean areFew) {
        HAS_FEW_COMMANDS.set(areFew);
    }

    /** The number of commands between two regular checkpoints, in place of {@code usual}. */
    public static long commands(long usual) {
        return HAS_FEW_COMMANDS.get() ? FEW_COMMANDS : usual;
    }
}
