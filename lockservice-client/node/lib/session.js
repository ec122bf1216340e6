'use strict';
// Sessions, and the leases that a program may rely on.

const { hostname } = require('node:os');
const { backoffMs, pause, sharedController, spreadMs, stopwatch } = require('./clock.js');
const { LockServiceError, hasCode, unavailable, withoutEffect } = require('./errors.js');

/** @typedef {import('./cell.js').Cell} Cell */
/** @typedef {import('./cell.js').Options} Options */

/** The cell's clock may be faster by this share, as its setting clock.driftPercent allows by default. */
const DRIFT = 0.16;

/** Shorter than the timeouts of common proxies. */
const LONGEST_WAIT_MS = 20_000;

/** Each keep-alive that waits at the cell takes a connection. Further sessions wait here, unless they are in a queue. */
const MOST_WAITING = 64;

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
    /** Aborts when it enters a queue. */
    #queued = new AbortController();
    /** Aborting it stops the keep-alives, so that the lease runs out. */
    unkept = new AbortController();
    wasGranted = false;
    /** Why it has ended, unless the program has closed it. */
    loss = '';
    /** The work that runs under its lock, and closes it when it has stopped. @type {import('./work.js').Work | undefined} */
    work;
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
        if (leftMs <= 0 && this.#isReliedOn) this.lose('its lease may have run out');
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

    #watchLease() {
        const leftMs = this.remainingMs();
        if (leftMs > 0) setTimeout(() => this.#watchLease(), Math.min(leftMs, LOOK_MS)).unref();
    }

    /** @param {string} method @param {string} path @param {Options} options */
    async request(method, path, options = {}) {
        this.remainingMs();
        this.signal.throwIfAborted();
        const headers = { ...options.headers, 'lockservice-session': this.id };
        return Session.request(this.#cell, this.#sessions, method, path, { ...options, headers });
    }

    /**
     * Sends a request of the program. If the cell refuses its sequencer, the work knows of that loss.
     * @param {Cell} cell @param {Set<Session>} sessions @param {string} method @param {string} path @param {Options} options
     */
    static async request(cell, sessions, method, path, options) {
        try {
            return await cell.request(method.toUpperCase(), path, options);
        } catch (error) {
            const sent = Object.values(options.headers ?? {});
            for (const { work } of hasCode(error, 'sequencer-invalid') ? sessions : []) {
                if (work && sent.includes(work.acquired.grant.sequencer)) work.isTold = true;
            }
            throw error;
        }
    }

    /** @param {boolean} isQueued */
    setQueued(isQueued) {
        if (isQueued) this.#queued.abort();
        else this.#queued = new AbortController();
    }

    /** For how long the next keep-alive can be put off. */
    #spareMs() {
        return this.remainingMs() - this.#cell.roundTripMs - this.#cell.settings.leaseMs / 2;
    }

    async #keepAlive() {
        const cell = this.#cell;
        const { leaseMs, log } = cell.settings;
        const options = { timeoutMs: leaseMs, isKeepAlive: true, isBackground: true, signal: this.signal };
        for (let ack = 0, failures = 0, isUrgent = false; !this.signal.aborted && !this.unkept.signal.aborted;) {
            const spareMs = this.#spareMs();
            let waitMs = spareMs > 0 && failures === 0 ? Math.floor(Math.min(leaseMs / 4, LONGEST_WAIT_MS)) : 0;
            if (waitMs > 0 && cell.waiting >= MOST_WAITING && !this.#queued.signal.aborted) {
                await pause(Math.min(waitMs, spareMs), [this.signal, this.#queued.signal], true);
                waitMs = 0;
            }
            const timing = { waitMs, isPoll: waitMs > 0, isUrgent };
            let elapsed = stopwatch();
            const send = () => {
                elapsed = stopwatch();
                return cell.request('POST', `/v1/sessions/${this.id}/keepalive`, {
                    ...options,
                    ...timing,
                    body: { ack, waitMs },
                });
            };
            /** @type {{waitedMs?: number, remainingMs: number, events: {seq: number, type: string}[]}} */
            let kept;
            const counted = Number(timing.isPoll && !this.#queued.signal.aborted);
            cell.waiting += counted;
            try {
                kept = (await (timing.isPoll ? send() : cell.keepAlives.run(Infinity, options, send))).json;
            } catch (error) {
                if (hasCode(error, 'session-expired')) this.lose('the cell has ended it');
                failures++;
                isUrgent = elapsed() >= waitMs || this.#spareMs() <= 0;
                if (!isUrgent) await pause(spreadMs(this.#spareMs()), [this.signal, this.#queued.signal], true);
                if (timing.isPoll || this.signal.aborted) continue;
                if (failures <= 2) log(`session ${this.id} is not renewed yet: ${error}`);
                await pause(Math.min(backoffMs(4), leaseMs / 24), [this.signal], true);
                continue;
            } finally {
                cell.waiting -= counted;
            }
            failures = 0;
            isUrgent = false;
            for (const { seq, type } of kept.events) {
                ack = seq;
                this.wasGranted ||= type === 'lock-acquired';
                if (type === 'lock-lost' || type === 'events-dropped') this.lose('its lock was taken away');
            }
            this.#trust(elapsed, (kept.waitedMs ?? 0) + kept.remainingMs);
            this.#renewed.abort();
            this.#renewed = sharedController();
            // A cell that does not hold keep-alives back must not get a flood of them.
            if (kept.events.length === 0) await pause(50, [this.signal], true);
        }
    }

    /** @param {string} why */
    lose(why) {
        if (this.signal.aborted) return;
        this.loss = why;
        this.#end(why);
        this.#cell.settings.log(`session ${this.id} is lost: ${why}`);
    }

    /** Stops the keep-alives, and tells the program. @param {string} why */
    #end(why) {
        this.#lost.abort(this.errorOf(why));
    }

    /** @param {string} why */
    errorOf(why) {
        return new LockServiceError('session-expired', `session ${this.id} is lost: ${why}`);
    }

    /** Resolves after the first attempts. Only those can keep the program running. */
    close(isBackground = false) {
        // A loss before this moment must not look like a release.
        this.remainingMs();
        unclosed.delete(this);
        const closed = (this.#closed ??= this.#delete().then((isGone) => void (isGone || this.#deleteAtLast())));
        this.#end('this program has closed it');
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
