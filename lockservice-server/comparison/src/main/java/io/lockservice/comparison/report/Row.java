package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Subject;

/** A row that compares the systems. */
record Row(String title, Subject subject, Figure figure) {
    /** Counts of mishaps have no ratio, and neither have the figures that only show what the limit was. */
    boolean hasRatio() {
        return !figure.showsWorstTurn()
                && figure != Figure.CLIENT_CORES
                && figure != Figure.BUSIEST_CORES
                && figure != Figure.SYNC_MS;
    }
}
