'use strict';
// One call, which outlasts the failure of replicas and runs only once. docs/reference/failover.md has the rules.

const { randomUUID } = require('node:crypto');
const { backoffMs, pause, stopwatch } = require('./clock.js');
const { LockServiceError, OutcomeUnknownError, hasCode, unavailable } = require('./errors.js');
const { Hedging } = require('./hedging.js');
const { Pace } = require('./pace.js');

/** @typedef {import('./index.d.ts').Reply} Reply */
/** @typedef {import('./attempt.js').Attempt} Attempt */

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
    #pace;
    #hedging;
    #open;
    #lookMs = 0;
    /** These times count from the start. */
    #nowMs = stopwatch();
    #dueMs = 0;
    #deadlineMs;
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
     * @param {import('./cell.js').Cell} cell @param {import('./channel.js').Request} request
     * @param {import('./cell.js').Options} options
     */
    constructor(cell, request, options) {
        const { waitMs = 0, isKeepAlive = false, at } = options;
        const timeoutMs = Math.min(options.timeoutMs ?? cell.settings.timeoutMs, REPEATABLE_MS);
        this.#cell = cell;
        this.#request = request;
        this.#options = { ...options, waitMs, timeoutMs };
        this.#isWrite = !['GET', 'HEAD'].includes(request.method) && !isKeepAlive;
        this.#mayBeDone = this.#isWrite && 'idempotency-key' in request.headers;
        if (this.#isWrite) request.headers['idempotency-key'] ??= randomUUID();
        this.#pace = new Pace(cell, timeoutMs, isKeepAlive);
        this.#deadlineMs = at ? this.#pace.momentMs() : Math.min(waitMs + timeoutMs, REPEATABLE_MS);
        this.#hedging = new Hedging(cell, this.#pace, at ? [at] : cell.inOrder());
        this.#open = this.#hedging.open;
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
                for (const needless of this.#open) {
                    needless.withdraw();
                    if (!needless.isSent) needless.replica.leaveQueue();
                }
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
        const { order } = this.#hedging;
        order.unshift(...members.usable.filter((each) => !order.includes(each)));
    }

    #ask() {
        const options = this.#options;
        const isFirst = this.#open.size + this.#failures === 0;
        if (!isFirst) this.#lookFurther();
        const attempt = this.#hedging.next(this.leftMs());
        this.#lookMs = attempt ? 0 : this.#pace.lookMs(this.#lookMs);
        if (!attempt) return void (this.#dueMs = this.#nowMs() + this.#lookMs);
        // The wait is over, so a hedge asks for an answer at once.
        if (options.isPoll && !isFirst) options.waitMs = 0;
        attempt.waitMs = options.waitMs;
        attempt.holdMs = options.waitMs + Math.min(this.#request.body.length / BYTES_A_MS, options.timeoutMs / 2);
        const isInNoHurry = options.isPoll && isFirst;
        this.#dueMs = this.#nowMs() + attempt.holdMs + (isInNoHurry ? this.#pace.momentMs() : this.#pace.lateMs());
        this.#asks = !options.at;
        this.#start(attempt);
    }

    /** @param {Attempt} attempt */
    #start(attempt) {
        const { waitMs, timeoutMs, isPoll, isKeepAlive, ack, at } = this.#options;
        const { replica, holdMs } = attempt;
        const what = { ...this.#request, headers: { ...this.#request.headers } };
        if (isKeepAlive) what.body = Buffer.from(JSON.stringify({ ack, waitMs }));
        else if (isPoll) what.path += `&waitMs=${waitMs}`;
        const leftMs = at ? timeoutMs : this.#deadlineMs - this.#nowMs();
        // The first attempt at an address is the first to be answered. Its copies must not use up sockets in an outage.
        const isCopy = [...this.#open].some((each) => each.replica === replica);
        const copyMs = holdMs + Math.max(2 * this.#pace.momentMs(), isKeepAlive ? 0 : this.#nowMs());
        const limitMs = Math.min(leftMs + 1_000, isCopy ? copyMs : Infinity);
        // A replica without a leader must say so before the call ends.
        const serverMs = Math.min(60_000, Math.floor(Math.min(leftMs, timeoutMs) * 0.75));
        what.headers['lockservice-timeout-ms'] = String(Math.max(1, serverMs));
        this.#open.add(attempt);
        COUNT.attempts++;
        const end = (/** @type {Reply | Error} */ outcome) => {
            this.#outcomes.push([attempt, outcome]);
            this.#woken.abort(attempt);
        };
        replica.send(attempt, what, limitMs).then(end, (cause) => {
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
            // A timeout is no news, so it changes no plan.
            if (attempt.isTimedOut && this.#open.size > 0) return undefined;
            return this.#retry(attempt, 0, attempt.isRejected);
        }
        const { status, headers, json } = outcome;
        const refusal = status >= 400 ? new LockServiceError(json.code, json.detail, { problem: json }) : undefined;
        this.#last = refusal;
        if (status === 401) {
            this.#mayBeDone ||= this.#isWrite && 'lockservice-outcome' in headers;
            return this.#retry(attempt, 0, true);
        } else if (hasCode(refusal, 'overloaded', 'rate-limited')) {
            return this.#retry(attempt, 1_000 * Number(headers['retry-after'] ?? 0));
        } else if (status >= 500 && status !== 507) {
            this.#mayBeDone ||= this.#isWrite;
            return this.#retry(attempt, 0);
        }
        this.#hedging.answered(attempt);
        this.#cell.served(attempt);
        this.#options.onAnswer?.(attempt.elapsed);
        if (!this.#options.isKeepAlive) this.#cell.sinceCallMs = stopwatch();
        // Only a change ends a wait early.
        const isProgress = this.#isWrite || this.#options.isKeepAlive || attempt.elapsed() < attempt.waitMs;
        if (isProgress) this.#cell.sinceProgressMs = stopwatch();
        if (!refusal || !this.#isWrite || !OF_ONE_ATTEMPT.test(`${status} ${refusal.code}`)) return refusal ?? outcome;
        this.#refusal = refusal;
        return this.#stop();
    }

    /** The open attempts get a moment more, because they may settle the outcome. @returns {undefined} */
    #stop() {
        this.#asks = false;
        this.#deadlineMs = Math.min(this.#deadlineMs, this.#nowMs() + this.#pace.momentMs());
    }

    /** @param {Attempt} failed @param {number} pauseMs @returns {undefined} */
    #retry(failed, pauseMs, isRejected = false) {
        this.#cell.failed(failed.replica);
        this.#hedging.failed(failed);
        const rounds = ++this.#failures - this.#hedging.order.length;
        if (rounds >= 0) {
            // Credentials that have worked may be renewed in a moment. Others are wrong.
            if (isRejected && !this.#cell.wasAccepted) this.#stop();
            pauseMs = Math.max(pauseMs, this.#cell.own.pauseMs(backoffMs(rounds)));
        }
        const leftMs = this.#deadlineMs - this.#nowMs();
        const { isKeepAlive, isPoll, waitMs, timeoutMs } = this.#options;
        this.#dueMs = this.#nowMs() + Math.min(pauseMs, isKeepAlive ? timeoutMs / 24 : leftMs / 2);
        this.#asks &&= leftMs >= 50 && !(isPoll && waitMs > 0);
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
