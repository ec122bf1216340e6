'use strict';
// Candidacies, by the rules in docs/reference/lifecycle.md.

const { BRIEF_MS } = require('./cell.js');
const { pause, stopwatch } = require('./clock.js');
const { instancePath } = require('./entry.js');
const { advisedToUpgrade } = require('./errors.js');
const { acquire } = require('./wait.js');
const { STEPPED_DOWN, Work } = require('./work.js');

/** @import { ElectionOptions, Lock } from './index.d.ts' */
/** @import { Session } from './session.js' */

const FIRST_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 30_000;

const LONGEST_TAG = 64;

/** After a leadership of this length, the pauses start short again. */
const STEADY_MS = 10_000;

class Candidacy {
    #sessions;
    #name;
    #lead;
    #options;
    #nextPauseMs = FIRST_PAUSE_MS;
    /** Whether the request for the tag has failed in this term, so that the callback has not run. */
    #isUnadvertised = false;

    /** @param {import('./sessions.js').Sessions} sessions @param {string} name @param {(lock: Lock) => unknown} lead @param {ElectionOptions} options */
    constructor(sessions, name, lead, options) {
        const { advertise, tag } = options;
        if ((advertise !== undefined || tag !== undefined) && !(advertise?.service && advertise.id)) {
            throw new TypeError('give the instance to advertise as a registration, or as { service, id }');
        }
        if (tag !== undefined && !(typeof tag === 'string' && tag && [...tag].length <= LONGEST_TAG)) {
            throw new TypeError(`a tag has 1 to ${LONGEST_TAG} characters; this is '${tag}'`);
        }
        this.#sessions = sessions;
        this.#name = name;
        this.#lead = lead;
        this.#options = options;
    }

    async run() {
        const sessions = this.#sessions;
        const { note, lockDelayMs, maxHoldMs, signal } = this.#options;
        const ends = [signal, sessions.closing];
        const isOver = () => ends.some((each) => each?.aborted);
        while (!isOver()) {
            const won = await acquire(sessions, this.#name, { note, lockDelayMs, maxHoldMs, signal }, true).catch(
                (error) => {
                    if (!isOver()) throw error;
                },
            );
            if (!won || isOver()) return won?.session.close();
            const pauseMs = await new Work(sessions, won, true).run(
                (lock) => this.#serveTerm(lock, won.session),
                signal,
            );
            if (pauseMs === undefined) return;
            await pause((0.5 + Math.random() / 2) * pauseMs, ends);
        }
    }

    /**
     * Runs the work, and logs the beginning and the end of the leadership, each once.
     * @param {Lock} lock @param {Session} session @returns the longest pause before the next term, if there is one
     */
    async #serveTerm(lock, session) {
        const { log } = this.#sessions.cell.settings;
        const elapsed = stopwatch();
        log(`leads ${this.#name} with token ${lock.token}`);
        let isLogged = false;
        const logEnd = (session.logLoss = (why) => {
            if (!isLogged) log(`no longer leads ${this.#name}: ${why}`);
            isLogged = true;
        });
        const [result] = await Promise.allSettled([this.#advertise(lock).then(() => this.#lead.call(undefined, lock))]);
        if (elapsed() >= STEADY_MS) this.#nextPauseMs = FIRST_PAUSE_MS;
        const stillLeads = await this.#isConfirmed(lock, session);
        logEnd(session.loss || this.#whyEnded(result, session));
        // A leader that steps down immediately must not flood the cell.
        const afterStopMs = session.loss ? 0 : FIRST_PAUSE_MS;
        if (result.status === 'fulfilled') return stillLeads ? undefined : afterStopMs;
        const error = result.reason;
        const pauseMs = stillLeads ? this.#pauseAfter(error) : afterStopMs;
        if (
            stillLeads ||
            (![lock.signal.reason, lock.stepSignal.reason].includes(error) && Object(error).name !== 'AbortError')
        ) {
            log(`the former leader of ${this.#name} has failed: ${error}`);
        }
        return pauseMs;
    }

    /** @param {Lock} lock */
    async #advertise({ sequencer, signal }) {
        const { advertise, tag } = this.#options;
        if (!advertise) return;
        const request = { body: { tag }, headers: { 'lockservice-sequencer': sequencer }, signal };
        this.#isUnadvertised = true;
        await this.#sessions.cell
            .request('PUT', `${instancePath(advertise.service, advertise.id)}/leader`, request)
            .catch((error) => Promise.reject(advisedToUpgrade(error, 'advertise a leader')));
        this.#isUnadvertised = false;
    }

    /** Asks the cell, because the work can learn of a loss first. Without an answer, the lease decides. @param {Lock} lock @param {Session} session */
    async #isConfirmed({ sequencer, signal, isHeld }, session) {
        const check = { body: { sequencer }, signal, timeoutMs: BRIEF_MS };
        const reply = await this.#sessions.cell.request('POST', '/v1/sequencers/check', check).catch(() => undefined);
        if (reply?.json.valid === false) session.lose('the lock was revoked');
        return isHeld();
    }

    /** @param {PromiseSettledResult<unknown>} result @param {Session} session */
    #whyEnded({ status }, session) {
        if (this.#sessions.closing.aborted) return 'the client is closed';
        if (this.#options.signal?.aborted) return 'it has left the election';
        if (session.signal.aborted && !session.ended.aborted) return STEPPED_DOWN;
        return status === 'fulfilled' ? 'its callback has returned' : 'its callback has failed';
    }

    /** Throws an error that is final. @param {unknown} error */
    #pauseAfter(error) {
        if (this.#sessions.cell.isTemporary(error)) return FIRST_PAUSE_MS;
        if (!this.#options.retryOnError || this.#isUnadvertised) throw error;
        const pauseMs = this.#nextPauseMs;
        this.#nextPauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
        return pauseMs;
    }
}

exports.Candidacy = Candidacy;
