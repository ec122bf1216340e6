package io.lockservice.leader.step;

/**
 * Bounds the work that all duties do in one step together, so that a step stays much shorter than the leader's lease. A duty leaves as much
 * unused as it has used itself. So the first busy duty gets half of the budget, the next a quarter, and none gets nothing.
 */
public final class StepBudget {
    private static final int UNITS = 12_000;

    /** What one item of work costs. */
    public enum Cost {
        /** To look at a cache entry or a lease. */
        ENTRY(1),
        /** To answer or admit a call. An answer is a message, or a write to a socket. */
        CALL(6),
        /** To propose a command, which every replica has to store and apply. */
        COMMAND(12);

        private final int units;

        Cost(int units) {
            this.units = units;
        }
    }

    private int left = UNITS;
    private long step;
    private boolean isClosed;

    /** A share for one duty, whose items all cost the same. */
    public Share share(Cost cost) {
        return new Share(cost.units);
    }

    public void nextStep() {
        step++;
        left = UNITS;
    }

    /** Gives no duty any more. A term can end while one of its duties is in a loop. */
    public void close() {
        isClosed = true;
    }

    /** What one duty may use. */
    public final class Share {
        private final int cost;
        private int used;
        private long usedInStep;

        private Share(int cost) {
            this.cost = cost;
        }

        /** How many more items the duty may do in this step. */
        public int available() {
            int own = usedInStep == step ? used : 0;
            return isClosed ? 0 : Math.max(own == 0 ? 1 : 0, (left - own) / 2 / cost);
        }

        public void use(int items) {
            used = (usedInStep == step ? used : 0) + items * cost;
            usedInStep = step;
            left -= items * cost;
        }

        /** Uses one item if it is available. */
        public boolean take() {
            boolean isAvailable = available() > 0;
            use(isAvailable ? 1 : 0);
            return isAvailable;
        }
    }
}
