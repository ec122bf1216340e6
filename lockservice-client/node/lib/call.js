'use strict';
// One call, which outlasts the failure of replicas and runs only once. docs/reference/failover.md has the rules.

const { randomUUID } = require('node:crypto');
const { backoffMs, pause, stopwatch } = require('./clock.js');
const { LockServiceError, OutcomeUnknownError, hasCode, unavailable } = require('./errors.js');
const { Attempt } = require('./replica.js');

/** @typedef {import('./index.d.ts').Reply} Reply */
/** @typedef {import('./replica.js').Replica} Replica */

/** On a quick line, an attempt is late after this time. */
const LATE_MS = 300;

/** A replica that has not answered is asked again after this time, and counts as gone after three times as long. */
const AGAIN_MS = 1_000;

/** A body gets the time that it needs on a thin line. Copies would only slow it down. */
const BYTES_A_MS = 8;

/** The cell remembers an idempotency key for ten minutes. */
const REPEATABLE_MS = 540_000;

/** These refusals concern only one attempt. Another one without a reply may still have been executed. */
const OF_ONE_ATTEMPT = /^(410|413|429|507)|not-found|cannot-roll-back|change-in-progress|quorum-at-risk|replica-/;

/** For all clients of this process. The tests of a fleet see here how much load the retries add. */
const COUNT = { calls: 0, attempts: 0 };

/** An attempt that is late goes on beside the next, so a slow line only costs its own time. */
class Call {
    #cell;
    #request;
    #options;
    #isWrite;
    #mayBeDone;
    /** How long an attempt may take even on a quick line. */
    #holdMs;
    #patienceMs;
    #againMs;
    /** These times count from the start. */
    #nowMs = stopwatch();
    #dueMs = 0;
    #deadlineMs;
    /** @type {Map<Replica, number>} */
    #notBeforeMs = new Map();
    #order;
    /** @type {Set<Attempt>} */
    #open = new Set();
    /** @type {[Attempt, Reply | Error][]} */
    #outcomes = [];
    /** Each ends the check of a new address. @type {(() => void)[]} */
    #checks = [];
    #woken = new AbortController();
    #asks = true;
    #failures = 0;
    /** @type {Error | undefined} */
    #last;
    /** @type {Error | undefined} */
    #refusal;

    /**
     * @param {import('./cell.js').Cell} cell @param {{method: string, path: string, headers: Record<string, string>, body: Buffer}} request
     * @param {import('./cell.js').Options} options
     */
    constructor(cell, request, options) {
        const { waitMs = 0, isPoll, isKeepAlive } = options;
        const timeoutMs = Math.min(options.timeoutMs ?? cell.settings.timeoutMs, REPEATABLE_MS);
        this.#cell = cell;
        this.#request = request;
        this.#options = { ...options, waitMs, timeoutMs };
        this.#isWrite = !['GET', 'HEAD'].includes(request.method) && !isKeepAlive;
        this.#mayBeDone = this.#isWrite && 'idempotency-key' in request.headers;
        if (this.#isWrite) request.headers['idempotency-key'] ??= randomUUID();
        const usualMs = 2 * cell.roundTripMs;
        this.#patienceMs = Math.min(Math.max(LATE_MS, usualMs), timeoutMs / 6);
        this.#againMs = Math.max(Math.min(AGAIN_MS, timeoutMs / 6), Math.min(usualMs, timeoutMs / 2));
        this.#holdMs = waitMs + Math.min(request.body.length / BYTES_A_MS, timeoutMs / 2);
        const pollMs = isKeepAlive ? this.#patienceMs : this.#againMs;
        this.#deadlineMs = Math.min(waitMs + (isPoll ? pollMs : timeoutMs), REPEATABLE_MS);
        this.#order = options.at ? [options.at] : cell.inOrder();
    }

    leftMs() {
        return Math.min(this.#deadlineMs - this.#nowMs(), this.#options.leftMs?.() ?? Infinity);
    }

    run() {
        COUNT.calls++;
        // A connection that is being made keeps the program running, so the checks end with the call.
        return this.#attempt().finally(() => this.#checks.forEach((end) => end()));
    }

    async #attempt() {
        const { signal, isBackground } = this.#options;
        while (this.leftMs() > 0 && (this.#asks || this.#open.size > 0) && !signal?.aborted) {
            if (this.#asks && this.#nowMs() >= this.#dueMs) this.#ask();
            const untilMs = this.#asks ? Math.min(this.#dueMs, this.#deadlineMs) : this.#deadlineMs;
            await pause(Math.min(untilMs - this.#nowMs(), this.leftMs()), [signal, this.#woken.signal], isBackground);
            // After code that has blocked the event loop, timers run before the replies that have come meanwhile.
            if (this.#outcomes.length === 0) await new Promise(setImmediate);
            this.#woken = new AbortController();
            for (const [attempt, outcome] of this.#outcomes.splice(0)) {
                const result = this.#judge(attempt, outcome);
                if (!result) continue;
                this.#open.forEach((each) => each.withdraw());
                if (result instanceof Error) throw result;
                return result;
            }
        }
        throw this.#failure();
    }

    /** An attempt has failed or is late, so the replicas may have been replaced. */
    #lookFurther() {
        const { members } = this.#cell;
        this.#checks.push(...members.checkNew());
        this.#order.unshift(...members.usable.filter((each) => !this.#order.includes(each)));
    }

    #ask() {
        if (this.#open.size > 0 || this.#failures > 0) this.#lookFurther();
        const nowMs = this.#nowMs();
        const { isKeepAlive, isUrgent, isPoll, timeoutMs } = this.#options;
        for (const attempt of this.#open) {
            if (attempt.sinceProgress() < this.#againMs) return void (this.#dueMs = nowMs + this.#patienceMs);
            if (attempt.elapsed() >= this.#holdMs + 3 * this.#againMs) {
                this.#cell.own.missed(attempt.replica.address);
            } else if (attempt.replica.silenceMs() < this.#againMs) {
                // It answers other calls, so it is only busy.
                this.#notBeforeMs.set(attempt.replica, nowMs + this.#againMs);
            }
        }
        // Any majority has a replica that serves, if the cell does.
        const together = isKeepAlive && (isUrgent || this.#open.size > 0) ? (this.#order.length >> 1) + 1 : 1;
        /** @type {Replica[]} */
        const chosen = [];
        for (const each of this.#order.filter((each) => (this.#notBeforeMs.get(each) ?? 0) <= nowMs)) {
            const asked = new Set([...this.#open].map((attempt) => attempt.replica));
            // One repeated attempt at a time gets past a dead connection. More would use up sockets in an outage.
            if (chosen.length === together || (asked.has(each) && asked.size < this.#open.size)) continue;
            chosen.push(each);
            this.#start(each, asked.has(each));
            this.#notBeforeMs.set(each, nowMs + this.#holdMs + this.#againMs);
        }
        if (chosen.length === 0) return void (this.#dueMs = nowMs + this.#patienceMs);
        this.#order = [...this.#order.filter((each) => !chosen.includes(each)), ...chosen];
        this.#asks = !isPoll;
        this.#dueMs = nowMs + this.#holdMs + this.#patienceMs;
        if (this.#open.size > 1 && !isKeepAlive) this.#patienceMs = Math.min(2 * this.#patienceMs, timeoutMs / 6);
    }

    /** @param {Replica} replica @param {boolean} isRepeated */
    #start(replica, isRepeated) {
        const { waitMs, timeoutMs, isPoll, isKeepAlive } = this.#options;
        const { body, ...what } = this.#request;
        // A firewall may have dropped all connections.
        if (isRepeated && replica.silenceMs() >= this.#againMs) replica.closeIdle();
        const leftMs = isPoll ? timeoutMs + waitMs : this.#deadlineMs - this.#nowMs();
        const repeatedMs = this.#holdMs + Math.max(2 * this.#againMs, isKeepAlive ? 0 : this.#nowMs());
        const limitMs = Math.min(leftMs + 1_000, isRepeated ? repeatedMs : Infinity);
        // A replica without a leader must say so before the call ends.
        const serverMs = Math.min(60_000, Math.floor(Math.min(leftMs, timeoutMs) * 0.75));
        what.headers['lockservice-timeout-ms'] = String(Math.max(1, serverMs));
        const attempt = new Attempt(replica);
        this.#open.add(attempt);
        COUNT.attempts++;
        const end = (/** @type {Reply | Error} */ outcome) => {
            this.#outcomes.push([attempt, outcome]);
            this.#woken.abort(attempt);
        };
        replica.send(attempt, what, body, limitMs).then(end, (cause) => {
            end(new Error(`${replica.address.origin}: ${cause.message || cause.code}`, { cause }));
        });
    }

    /** Returns the cell's answer or refusal. After any other outcome, it plans the next attempt. @param {Attempt} attempt @param {Reply | Error} outcome */
    #judge(attempt, outcome) {
        this.#open.delete(attempt);
        if (outcome instanceof Error) {
            // That an attempt has run out of time tells less than any other failure.
            if (!attempt.isTimedOut) this.#last = outcome;
            this.#mayBeDone ||= this.#isWrite && attempt.isSent;
            return this.#retry(attempt.replica, 0, attempt.isRejected);
        }
        const { status, headers, json } = outcome;
        const refusal = status >= 400 ? new LockServiceError(json.code, json.detail, { problem: json }) : undefined;
        this.#last = refusal;
        if (status === 401) {
            this.#mayBeDone ||= this.#isWrite && 'lockservice-outcome' in headers;
            return this.#retry(attempt.replica, 0, true);
        } else if (hasCode(refusal, 'overloaded', 'rate-limited')) {
            return this.#retry(attempt.replica, 1_000 * Number(headers['retry-after'] ?? 0));
        } else if (status >= 500 && status !== 507) {
            this.#mayBeDone ||= this.#isWrite;
            return this.#retry(attempt.replica, 0);
        }
        this.#cell.served(attempt.replica, this.#nowMs(), attempt.elapsed() - this.#options.waitMs);
        if (this.#isWrite) this.#cell.sinceWriteMs = stopwatch();
        if (!refusal || !this.#isWrite || !OF_ONE_ATTEMPT.test(`${status} ${refusal.code}`)) return refusal ?? outcome;
        this.#refusal = refusal;
        return this.#stop();
    }

    /** The open attempts get a moment more, because they may settle the outcome. @returns {undefined} */
    #stop() {
        this.#asks = false;
        this.#deadlineMs = Math.min(this.#deadlineMs, this.#nowMs() + this.#againMs);
    }

    /** @param {Replica} failed @param {number} pauseMs @returns {undefined} */
    #retry(failed, pauseMs, isRejected = false) {
        this.#cell.failed(failed);
        this.#notBeforeMs.delete(failed);
        const rounds = ++this.#failures - this.#order.length;
        if (rounds >= 0) {
            // Credentials that have worked may be renewed in a moment. Others are wrong.
            if (isRejected && !this.#cell.wasAccepted) this.#stop();
            pauseMs = Math.max(pauseMs, this.#cell.own.pauseMs(backoffMs(rounds)));
        }
        const leftMs = this.#deadlineMs - this.#nowMs();
        const { isKeepAlive, timeoutMs } = this.#options;
        this.#dueMs = this.#nowMs() + Math.min(pauseMs, isKeepAlive ? timeoutMs / 24 : leftMs / 2);
        this.#asks &&= leftMs >= 50;
    }

    #failure() {
        const { signal } = this.#options;
        const mayBeDone = this.#mayBeDone || (this.#isWrite && [...this.#open].some((each) => each.isSent));
        this.#open.forEach((each) => each.withdraw(this.#isWrite));
        const last =
            this.#refusal ?? this.#last ?? new Error(`no complete answer within ${Math.round(this.#nowMs())} ms`);
        if (mayBeDone)
            return new OutcomeUnknownError(
                this.#request.headers['idempotency-key'],
                signal?.aborted ? signal.reason : last,
            );
        if (signal?.aborted) return signal.reason;
        return last === this.#refusal || hasCode(last, 'unauthenticated') ? last : unavailable(last);
    }
}

module.exports = { COUNT, Call };
