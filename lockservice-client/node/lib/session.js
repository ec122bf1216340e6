'use strict';
// Sessions, and the leases that a program may rely on.

const { hostname } = require('node:os');
const { backoffMs, pause, sharedController, stopwatch } = require('./clock.js');
const { LockServiceError, hasCode, unavailable, withoutEffect } = require('./errors.js');

/** @typedef {import('./cell.js').Cell} Cell */
/** @typedef {import('./cell.js').Options} Options */

/** The cell's clock may be faster by this share, as its setting clock.driftPercent allows by default. */
const DRIFT = 0.16;

/** Shorter than the timeouts of common proxies. */
const LONGEST_WAIT_MS = 20_000;

/** A timer does not count the time of a suspension, so a session looks at the clocks this often. */
const LOOK_MS = 250;

/** A new leader of the cell gives each session a new lease, so a session can outlive its lease here. */
const GRACE_MS = 45_000;

/** The sessions of all clients that nobody has begun to close. @type {Set<Session>} */
const unclosed = new Set();

// A program that has nothing left to do gives its locks back, and then ends.
process.on('beforeExit', () => unclosed.forEach((each) => each.atExit()));

class Session {
    #cell;
    #sessions;
    #lost = sharedController();
    /** Aborts, and is replaced, at each keep-alive. */
    #renewed = sharedController();
    #elapsed;
    #trustedMs = 0;
    /** Until a program relies on the lease, the session outlasts any outage that the cell forgives. */
    #isReliedOn = false;
    /** @type {Promise<void> | undefined} */
    #closed;
    wasGranted = false;
    /** Whether work runs under its lock, which closes it when it has stopped. */
    hasWork = false;
    atExit = () => this.close();

    /** @param {Cell} cell @param {Set<Session>} sessions @param {string} name @param {Options} options */
    static async open(cell, sessions, name, { signal, isBackground }) {
        const host =
            hostname()
                .replace(/[^!-~]/g, '')
                .slice(0, 64) || 'unknown';
        const body = { client: name.slice(0, 128), leaseMs: cell.settings.leaseMs };
        const elapsed = stopwatch();
        const ended = new AbortController();
        signal?.throwIfAborted();
        // The signal does not cancel the request, because nobody could then close the session that it opens.
        const opening = cell
            .request('POST', '/v1/sessions', { body, headers: { 'lockservice-host': host }, isBackground: true })
            .then((reply) => new Session(cell, sessions, reply.json.session, elapsed));
        Promise.allSettled([opening]).then(() => ended.abort());
        await pause(Infinity, [signal, ended.signal], isBackground);
        if (signal?.aborted) {
            Promise.allSettled([opening.then((unwanted) => unwanted.close(true))]);
            throw signal.reason;
        }
        return opening.catch((error) => Promise.reject(withoutEffect(error)));
    }

    /** @param {Cell} cell @param {Set<Session>} sessions @param {string} id @param {() => number} elapsed */
    constructor(cell, sessions, id, elapsed) {
        this.id = id;
        this.signal = this.#lost.signal;
        this.#cell = cell;
        this.#sessions = sessions.add(this);
        this.#elapsed = elapsed;
        this.#trust(elapsed, cell.settings.leaseMs);
        unclosed.add(this);
        this.#keepAlive();
    }

    /** Sets how much of a lease a program may use. The margin leaves it time to stop. @param {() => number} elapsed @param {number} ms */
    #trust(elapsed, ms) {
        // A late reply must not hide that the lease had run out.
        this.remainingMs();
        this.#elapsed = elapsed;
        this.#trustedMs = ms * (1 - DRIFT) - Math.min(1_000, this.#cell.settings.leaseMs / 6);
    }

    remainingMs() {
        const leftMs = this.#trustedMs - this.#elapsed();
        if (leftMs <= 0 && this.#isReliedOn) this.end('its lease may have run out', this.#cell.settings.log);
        return this.signal.aborted ? 0 : Math.max(0, leftMs);
    }

    /** Waits until `isDone`, which only a keep-alive can change. @param {() => boolean} isDone @param {number} ms @param {AbortSignal} signal */
    async until(isDone, ms, signal) {
        const elapsed = stopwatch();
        while (!isDone() && elapsed() < ms && !signal.aborted && !this.signal.aborted) {
            await pause(ms - elapsed(), [signal, this.signal, this.#renewed.signal]);
        }
        signal.throwIfAborted();
        this.signal.throwIfAborted();
        return isDone();
    }

    /** Waits until the lease is certain. It may have run out while a reply was on its way. @param {AbortSignal} signal */
    async rely(signal) {
        if (!(await this.until(() => this.remainingMs() > 0, this.#cell.settings.timeoutMs, signal))) {
            throw unavailable(new Error('the cell does not confirm the session'));
        }
        this.#isReliedOn = true;
        this.#watchLease();
    }

    async #watchLease() {
        while (!this.signal.aborted) await pause(Math.min(this.remainingMs(), LOOK_MS), [this.signal], true);
    }

    /** @param {string} method @param {string} path @param {Options} options */
    async request(method, path, options = {}) {
        this.remainingMs();
        this.signal.throwIfAborted();
        const headers = { ...options.headers, 'lockservice-session': this.id };
        return this.#cell.request(method.toUpperCase(), path, { ...options, headers });
    }

    async #keepAlive() {
        const { leaseMs, log } = this.#cell.settings;
        const options = { timeoutMs: leaseMs / 6, once: true, isBackground: true, signal: this.signal };
        for (let ack = 0, hasFailed = false; !this.signal.aborted;) {
            const hasTime = this.remainingMs() > leaseMs / 2 && !hasFailed;
            const waitMs = hasTime ? Math.floor(Math.min(leaseMs / 4, LONGEST_WAIT_MS)) : 0;
            const elapsed = stopwatch();
            /** @type {{waitedMs?: number, remainingMs: number, events: {seq: number, type: string}[]}} */
            let kept;
            try {
                const path = `/v1/sessions/${this.id}/keepalive`;
                kept = (await this.#cell.request('POST', path, { ...options, waitMs, body: { ack, waitMs } })).json;
            } catch (error) {
                if (hasCode(error, 'session-expired')) this.end('the cell has ended it', log);
                if (!hasFailed && !this.signal.aborted) log(`session ${this.id} is not renewed yet: ${error}`);
                hasFailed = true;
                await pause(Math.min(backoffMs(4), leaseMs / 24), [this.signal], true);
                continue;
            }
            hasFailed = false;
            for (const { seq, type } of kept.events) {
                ack = seq;
                this.wasGranted ||= type === 'lock-acquired';
                if (type === 'lock-lost' || type === 'events-dropped') this.end('its lock was taken away', log);
            }
            this.#trust(elapsed, (kept.waitedMs ?? 0) + kept.remainingMs);
            this.#renewed.abort();
            this.#renewed = sharedController();
            // A cell that does not hold keep-alives back must not get a flood of them.
            if (kept.events.length === 0) await pause(50, [this.signal], true);
        }
    }

    /** Stops the keep-alives, and tells the program. @param {string} why @param {(message: string) => void} [log] */
    end(why, log) {
        if (this.signal.aborted) return;
        const detail = `session ${this.id} is lost: ${why}`;
        this.#lost.abort(new LockServiceError('session-expired', detail));
        log?.(detail);
    }

    /** Resolves after the first attempts. Only those can keep the program running. */
    close(isBackground = false) {
        unclosed.delete(this);
        const closed = (this.#closed ??= this.#delete().then((isGone) => void (isGone || this.#deleteAtLast())));
        this.end('this program has closed it');
        if (isBackground) return closed;
        // The attempts may have begun in the background, and Node would end while the caller waits.
        const running = setInterval(() => {}, LONGEST_WAIT_MS);
        return closed.finally(() => clearInterval(running));
    }

    async #delete() {
        const headers = { 'lockservice-session': this.id };
        try {
            await this.#cell.request('DELETE', `/v1/sessions/${this.id}`, { headers, isBackground: true });
        } catch (error) {
            if (![error, Object(error).cause].some((each) => hasCode(each, 'session-expired'))) {
                this.#cell.settings.log(`session ${this.id} is not closed yet, so the client tries again: ${error}`);
                return false;
            }
        }
        this.#sessions.delete(this);
        return true;
    }

    async #deleteAtLast() {
        const elapsed = stopwatch();
        while (elapsed() < this.#cell.settings.leaseMs + GRACE_MS && !(await this.#delete())) {
            await pause(backoffMs(6), [], true);
        }
        this.#sessions.delete(this);
    }
}

module.exports = { Session };
