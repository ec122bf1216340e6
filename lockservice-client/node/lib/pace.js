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

    /** The time until a hedge. */
    lateMs() {
        return Math.max(
            Math.min(LATE_MS, this.#timeoutMs / 12),
            Math.min(2 * this.#cell.roundTripMs, this.#timeoutMs / 6),
        );
    }

    /** The time for an answer that is in no hurry. */
    momentMs() {
        return Math.max(
            Math.min(1_000, this.#timeoutMs / 6),
            Math.min(2 * this.#cell.roundTripMs, this.#timeoutMs / 2),
        );
    }

    /** The time until a hedge if the replica answers other calls. */
    overdueMs() {
        const usualMs = this.isKeepAlive ? Math.min(2_000, this.#timeoutMs / 6) : Math.min(3_000, this.#timeoutMs / 3);
        return Math.max(this.momentMs(), usualMs);
    }

    /** The time until a call asks a silent address again. A client with few addresses has little else to try. @param {number} addresses */
    againMs(addresses) {
        const [usualMs, slowMs] = [Math.min(addresses ** 2, 6) * 1_000, 2 * this.#cell.roundTripMs];
        if (this.isKeepAlive) return Math.min(Math.max(usualMs / 2, slowMs), this.#timeoutMs / 4);
        return Math.max(Math.min(usualMs, this.#timeoutMs / 3), Math.min(slowMs, this.#timeoutMs / 2));
    }

    /** The least time between two replacements of a silent connection. Only a lease is worth many handshakes. */
    spacingMs() {
        return this.isKeepAlive ? 400 : this.overdueMs();
    }

    /** The time until a call looks again whether an attempt may go. It grows, because many calls may be late. @param {number} lastMs */
    lookMs(lastMs) {
        return Math.min(Math.max(2 * lastMs, this.lateMs() / 4), this.#timeoutMs / 24, 500);
    }

    /** How long an attempt waits for an empty budget. The timeout of a keep-alive is the lease. */
    pauseMs() {
        if (this.isKeepAlive) return ((1 + 2 * Math.random()) * this.#timeoutMs) / 24;
        return ((1 + Math.random()) * Math.min(this.#timeoutMs, 10_000)) / 4;
    }
}

module.exports = { LATE_MS, Pace };
