package io.lockservice.sim.invariant;

import org.jspecify.annotations.Nullable;

/** An invariant does not hold. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    /** {@code invariant} is the class that checks the invariant. */
    public Violation(Class<?> invariant, String detail) {
        super(invariant.getSimpleName() + ": " + detail);
        this.invariant = invariant.getSimpleName();
    }

    /** The name of the invariant. */
    public String invariant() {
        return invariant;
    }

    /** Throws a violation if {@code condition} is false. */
    @SuppressWarnings("AnnotateFormatMethod") // The format annotation would need another dependency.
    public static void unless(boolean condition, Class<?> invariant, String detail, @Nullable Object... numbers) {
        if (!condition) {
            throw new Violation(invariant, String.format(java.util.Locale.ROOT, detail, numbers));
        }
    }
}
