package io.lockservice.client.sim;

import io.vertx.core.Future;

/** How the programs of a run use one recipe, by its public methods alone. */
interface Rounds {
    /**
     * Uses the recipe once, and gives back what that has brought.
     *
     * @param strand a name that no other round of this recipe and process has at the same time
     */
    Future<?> round(Program program, String strand);

    /** How many rounds a program may have at once. */
    default int maxStrands() {
        return 3;
    }

    /** Checks what must hold when the faults are long over. */
    default void expectSettled() {}
}
