'use strict';
// The sessions of a client, and its close. Each lock and each registration has a session of its own, so that closing it
// undoes every request, also one that arrives late.

const { hostname } = require('node:os');
const { BRIEF_MS, Cell } = require('./cell.js');
const { anyOf, bothOf, pause, settled, sharedController, stopwatch } = require('./clock.js');
const { closed, withoutEffect } = require('./errors.js');
const { Session } = require('./session.js');
const { Starts } = require('./starts.js');

/** @typedef {import('./cell.js').Options} Options */
/** @typedef {import('./work.js').Work} Work */

const CLOSED = 'the client is closed';

class Sessions {
    #closing = sharedController();
    /** Aborts when the close begins. */
    closing = this.#closing.signal;
    /** Aborts when the close no longer spares any wait. */
    #late = sharedController();
    /** @type {Promise<void> | undefined} */
    #closed;
    /** Those that the cell may still have. @type {Set<Session>} */
    all = new Set();
    /** The work under locks that has not ended. @type {Map<Work, Promise<unknown>>} */
    running = new Map();

    /** @param {import('./settings.js').Settings} settings */
    constructor(settings) {
        this.cell = new Cell(settings, new WeakRef(this));
        this.starts = new Starts(this.cell);
    }

    /**
     * Runs `call` with a signal that also aborts when the close begins.
     * @template T @param {AbortSignal | undefined} given @param {(signal: AbortSignal) => Promise<T>} call
     * @param {Work[]} enclosing the work around the call. The close spares the call for half the timeout, unless some of that work quits
     */
    async untilClosing(given, call, enclosing = []) {
        const quit = anyOf(...(enclosing.length > 0 ? enclosing.map((each) => each.quit) : [this.closing]));
        const refused = bothOf(this.closing, quit.signal);
        const { signal, unlink } = anyOf(given, refused.signal, this.#late.signal);
        try {
            signal.throwIfAborted();
            return await call(signal);
        } finally {
            [unlink, refused.unlink, quit.unlink].forEach((each) => each());
        }
    }

    /** @param {Options} options */
    async open({ signal, isBackground, leftMs }, name = this.cell.settings.name) {
        const host =
            hostname()
                .replace(/[^!-~]/g, '')
                .slice(0, 64) || 'unknown';
        const body = { client: name.slice(0, 128), leaseMs: this.cell.settings.leaseMs };
        const elapsed = stopwatch();
        const ended = new AbortController();
        signal?.throwIfAborted();
        // The signal does not cancel the request, because nobody could then close the session that it opens.
        const opening = this.cell
            .request('POST', '/v1/sessions', {
                body,
                headers: { 'lockservice-host': host },
                isBackground: true,
                leftMs,
            })
            .then((reply) => new Session(this, reply.json.session, elapsed));
        Promise.allSettled([opening]).then(() => ended.abort(opening));
        await pause(Infinity, [signal, ended.signal], isBackground);
        if (signal?.aborted) {
            Promise.allSettled([opening.then((unwanted) => unwanted.close(true))]);
            throw signal.reason;
        }
        return opening.catch((error) => Promise.reject(withoutEffect(error)));
    }

    /** Sends a request of the program. @param {string} method @param {string} path @param {Options} options */
    request(method, path, options) {
        return this.cell.request(method.toUpperCase(), path, options);
    }

    close() {
        return (this.#closed ??= this.#close());
    }

    async #close() {
        const { timeoutMs } = this.cell.settings;
        const elapsed = stopwatch();
        this.#closing.abort(closed());
        for (const each of this.all) {
            if (each.isReliedOn) each.tell(CLOSED);
            else if (each.enclosing.length === 0) each.close(true);
        }
        // The work needs the other half of the time for its last write and its release.
        pause(timeoutMs / 2, [this.cell.refusing], true).then(() => this.#late.abort(closed()));
        // Meanwhile the work may begin further blocks.
        while (this.running.size > 0 && elapsed() < timeoutMs) {
            await settled([...this.running.values()], timeoutMs - elapsed());
        }

        this.cell.refuseCalls();
        for (const { acquired } of this.running.keys()) {
            this.cell.settings.log(
                `the client is closing, but the code that holds ${acquired.name} has not finished; the lock stays held until the ` +
                    "lease expires. Finish the work sooner, or raise the client's timeoutMs",
            );
        }
        // If the work has not stopped, its leases run out.
        [...this.all].filter((each) => !this.#guardsWork(each)).forEach((each) => each.close(true));
        const releases = [...this.all].map((each) => each.deleted);
        await settled(releases, Math.max(BRIEF_MS, timeoutMs - elapsed()));
        this.cell.stop();
    }

    /** Whether work runs under its lock, or has taken that lock and still runs. @param {Session} session */
    #guardsWork({ work, isReliedOn, enclosing }) {
        return Boolean(work) || (isReliedOn && enclosing.some((each) => this.running.has(each)));
    }
}

exports.CLOSED = CLOSED;
exports.Sessions = Sessions;
