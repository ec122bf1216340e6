'use strict';
// The times of a call. They grow while answers are slow, and shrink with a short timeout.

/** On a quick line, an attempt is late after this time. */
const LATE_MS = 300;

class Pace {
    #cell;
    #timeoutMs;

    /** @param {{roundTripMs: number}} cell @param {number} timeoutMs @param {boolean} isKeepAlive */
    constructor(cell, timeoutMs, isKeepAlive) {
        this.#cell = cell;
        this.#timeoutMs = timeoutMs;
        this.isKeepAlive = isKeepAlive;
    }

    /** @param {number} usualMs */
    #about(usualMs) {
        return Math.max(
            Math.min(usualMs, this.#timeoutMs / 6),
            Math.min(2 * this.#cell.roundTripMs, this.#timeoutMs / 2),
        );
    }

    /** The time until a hedge. */
    lateMs() {
        return Math.max(
            Math.min(LATE_MS, this.#timeoutMs / 12),
            Math.min(2 * this.#cell.roundTripMs, this.#timeoutMs / 6),
        );
    }

    /** The time for an answer that is in no hurry. */
    momentMs() {
        return this.#about(1_000);
    }

    /** The time until a hedge if the replica answers other calls. */
    overdueMs() {
        return Math.max(this.momentMs(), this.isKeepAlive ? 0 : Math.min(3_000, this.#timeoutMs / 3));
    }

    /** The time until a call asks a silent address again. A client with few addresses has little else to try. @param {number} addresses */
    againMs(addresses) {
        if (this.isKeepAlive) return Math.min(this.#about(addresses * 500), this.#timeoutMs / 4);
        return this.#about(addresses * 1_000);
    }

    /** How long an attempt waits for an empty budget. The timeout of a keep-alive is the lease. */
    pauseMs() {
        if (this.isKeepAlive) return ((1 + 2 * Math.random()) * this.#timeoutMs) / 24;
        return ((1 + Math.random()) * Math.min(this.#timeoutMs, 10_000)) / 4;
    }
}

module.exports = { LATE_MS, Pace };
