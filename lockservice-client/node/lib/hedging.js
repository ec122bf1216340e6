'use strict';
// Whether a call may make its next attempt, and where.

const { Attempt } = require('./attempt.js');

/** @typedef {import('./replica.js').Replica} Replica */

class Hedging {
    #cell;
    #pace;
    /** @type {Set<Attempt>} */
    open = new Set();
    /** The address that was asked longest ago comes first. @type {Map<Replica, Attempt>} */
    #lastAt = new Map();
    /** The latest attempt, until any fails. While there is one, the next attempt is a hedge. @type {Attempt | undefined} */
    #awaited;
    /** Whether the attempt after a failure needs no budget. */
    #isFree = () => true;
    #paid = 0;
    #pausedUntilMs = 0;

    /** @param {import('./cell.js').Cell} cell @param {import('./pace.js').Pace} pace @param {Replica[]} order */
    constructor(cell, pace, order) {
        this.#cell = cell;
        this.#pace = pace;
        this.order = order;
    }

    /** Returns the attempt to send now, if any. @param {number} leftMs */
    next(leftMs) {
        for (const each of this.open) {
            if (!this.#pace.isKeepAlive && each.sinceProgress() < this.#pace.momentMs()) return undefined;
            if (each.lateByMs() >= 3 * this.#pace.momentMs()) this.#cell.own.missed(each.replica.address);
        }
        const late = this.#awaited;
        const isFree = late ? late.replica.sinceOvertakenMs() < late.elapsed() : this.#isFree();
        if (late && !isFree && this.#isOnlyBusy(late)) return undefined;
        const replica = this.#choose();
        if (!replica || !(isFree || this.#pay(leftMs))) return undefined;
        if (late) replica.isHedged = true;
        const earlier = this.#lastAt.get(replica);
        const attempt = new Attempt(replica, earlier !== undefined && this.#doubts(earlier));
        if (attempt.isInDoubt) replica.replace(earlier?.channel, this.order.length, this.#pace.spacingMs());
        this.#lastAt.delete(replica);
        this.#lastAt.set(replica, attempt);
        this.#awaited = attempt;
        this.#pausedUntilMs = 0;
        return attempt;
    }

    /** Whether the answers to other calls explain why this attempt is late. @param {Attempt} attempt */
    #isOnlyBusy(attempt) {
        const recentMs = Math.max(this.#pace.lateMs(), Math.min(attempt.lateByMs(), this.#pace.momentMs()));
        const isBusy = attempt.replica.silenceMs() < recentMs;
        return attempt.lateByMs() < (isBusy ? this.#pace.overdueMs() : this.#pace.lateMs());
    }

    /** Returns every address before it returns one twice, and none while all have a young attempt. */
    #choose() {
        const unasked = this.order.filter((each) => !this.#lastAt.has(each));
        if (unasked.includes(this.#cell.current)) return this.#cell.current;
        // The few hedges that the budget allows must not all go to the same silent replica.
        if (unasked.length > 0) return unasked.find((each) => !each.isHedged) ?? unasked[0];
        return [...this.#lastAt.values()].find((each) => this.#mayRepeat(each))?.replica;
    }

    /** Spares an address that has just failed while others are still being asked. @param {Attempt} earlier */
    #mayRepeat(earlier) {
        if (this.open.has(earlier)) return earlier.lateByMs() >= this.#pace.againMs(this.order.length);
        return this.open.size === 0 || this.order.length === 1 || earlier.elapsed() >= this.#pace.momentMs();
    }

    /** Takes an attempt from the budget. While that is empty, a random pause is the price. @param {number} leftMs */
    #pay(leftMs) {
        if (this.#cell.budget.take(this.#pace.isKeepAlive)) {
            this.#paid++;
            return true;
        }
        const nowMs = performance.now();
        this.#pausedUntilMs ||= nowMs + Math.min(this.#pace.pauseMs(), Math.max(this.#pace.lateMs(), leftMs / 2));
        return nowMs >= this.#pausedUntilMs;
    }

    /**
     * Whether another connection may do better than that of an earlier attempt. A firewall may have dropped it, or the
     * address may lead to several replicas.
     * @param {Attempt} earlier
     */
    #doubts(earlier) {
        const { replica, code, isTimedOut } = earlier;
        const isListed = this.#cell.members.lists(replica);
        // The cell is busy. Only a lease is worth a second handshake, and only where that may reach another replica.
        if (!earlier.isSent && this.order.length > 1 && (!this.#pace.isKeepAlive || isListed)) return false;
        const lacksLeader = ['no-leader', 'too-stale'].includes(code) && !isListed;
        const isInVain = this.open.has(earlier) || isTimedOut || lacksLeader;
        return isInVain && replica.silenceMs() >= this.#pace.againMs(this.order.length);
    }

    /** @param {Attempt} attempt */
    failed(attempt) {
        this.#awaited = undefined;
        const metOverload = ['overloaded', 'rate-limited', 'timed-out'].includes(attempt.code);
        // A burst of calls must not pause while the cell serves some of them.
        this.#isFree = () => !metOverload || this.#cell.sinceCallMs() < attempt.elapsed();
    }

    /** Marks the replicas that stayed silent while a later attempt got its answer. Leaving them is free. @param {Attempt} winner */
    answered(winner) {
        for (const { replica, elapsed } of this.open) {
            const isSilent = replica === winner.replica || replica.silenceMs() > winner.elapsed();
            if (isSilent && elapsed() > winner.elapsed()) {
                replica.overtake();
                this.#cell.budget.add(this.#paid);
                this.#paid = 0;
            }
        }
    }
}

module.exports = { Hedging };
