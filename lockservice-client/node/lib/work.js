'use strict';
// Locks, and the work that runs under them.

const { AsyncLocalStorage } = require('node:async_hooks');
const { anyOf, pause, sharedController } = require('./clock.js');
const { LockServiceError } = require('./errors.js');

/** @import { Lock } from './index.d.ts' */
/** @typedef {{name: string, session: import('./session.js').Session, grant: {name: string, token: number, sequencer: string}}} Acquired */

const STEPPED_DOWN = 'the leader has stepped down';

/** The work around the running code, also across `await`. @type {AsyncLocalStorage<Work[]>} */
const around = new AsyncLocalStorage();

/** The work of this client around the caller, unless it has ended. @param {import('./sessions.js').Sessions} sessions */
const enclosingWork = (sessions) => (around.getStore() ?? []).filter((each) => sessions.running.has(each));

/** @param {Acquired} acquired @param {unknown} [cause] */
const lockLost = ({ grant, session }, cause) =>
    new LockServiceError('lock-lost', `${grant.name} was lost while it was held, because ${session.loss}`, { cause });

/**
 * @param {Acquired} acquired @param {Pick<Lock, 'signal' | 'stepSignal'>} signals
 * @param {(what: 'stop' | 'signal' | 'stepSignal') => void} [sees] is called when the program sees a stop request, or takes a signal
 * @returns {Lock}
 */
function lockOf(acquired, { signal, stepSignal }, sees, isLeader = false) {
    const { name, session, grant } = acquired;
    const remainingMs = () => {
        const leftMs = session.remainingMs();
        if (leftMs > 0 && !signal.aborted) return leftMs;
        if (!session.ended.aborted) sees?.('stop');
        return 0;
    };
    const isHeld = () => remainingMs() > 0;
    const state = () => {
        if (isHeld()) return 'held';
        if (session.loss) return 'lost';
        return session.ended.aborted ? 'released' : 'stopping';
    };
    const stepDown = () => {
        if (!isLeader) throw new TypeError(`${name} is not the lock of an election; release the lock instead`);
        session.tell(STEPPED_DOWN);
    };
    let isReleased = false;
    const release = async () => {
        const isFirst = !isReleased;
        isReleased = true;
        await session.close();
        if (isFirst && session.loss) throw lockLost(acquired);
    };
    return {
        token: grant.token,
        sequencer: grant.sequencer,
        get signal() {
            sees?.('signal');
            return signal;
        },
        get stepSignal() {
            sees?.('stepSignal');
            return stepSignal;
        },
        isHeld,
        state,
        remainingMs,
        stepDown,
        release,
        [Symbol.asyncDispose]: release,
    };
}

/** @param {AbortSignal} signal @param {() => unknown} listener */
const onAbort = (signal, listener) => (signal.aborted ? listener() : signal.addEventListener('abort', listener));

/** The lock stays until the work has stopped, also after the work was told to stop. */
class Work {
    #sessions;
    #isLeader;
    /** The ways in which a stop request has reached the work, or can reach it. @type {Set<string>} */
    #seen = new Set();
    /** Whether the work is still running a timeout after it was told to stop, or has lost its lock. */
    isOverdue = false;
    #quit = sharedController();
    /** Aborts when the work has seen that it must stop, when its step must end, and when it has ended. */
    quit = this.#quit.signal;

    /** @param {import('./sessions.js').Sessions} sessions @param {Acquired} acquired @param {boolean} isLeader stands again after a loss, instead of failing */
    constructor(sessions, acquired, isLeader) {
        this.#sessions = sessions;
        this.#isLeader = isLeader;
        this.acquired = acquired;
    }

    /** @template T @param {(lock: Lock) => T | Promise<T>} work @param {AbortSignal | undefined} given */
    async run(work, given) {
        const { outcome, release } = await this.#call(work, given);
        // The release can reveal a loss.
        await release();
        return outcome();
    }

    /**
     * Like `run`, but passes the outcome to `report` while the lock is still held. A close waits for the report too.
     * @template T @param {(lock: Lock) => unknown} work @param {AbortSignal | undefined} given
     * @param {(outcome: PromiseSettledResult<unknown>) => Promise<T>} report
     */
    async runAndReport(work, given, report) {
        const { outcome, release } = await this.#call(work, given);
        // After a blocked event loop, only the clock shows that the lease has run out.
        this.acquired.session.remainingMs();
        const reported = Promise.allSettled([Promise.try(outcome)]).then(([settled]) => report(settled));
        this.#sessions.running.set(this, reported);
        return reported.finally(release);
    }

    /** @template T @param {(lock: Lock) => T | Promise<T>} work @param {AbortSignal | undefined} given */
    async #call(work, given) {
        const { session } = this.acquired;
        // A close that has not seen this work releases the lock.
        const enclosing = enclosingWork(this.#sessions);
        if (enclosing.length === 0 || this.#sessions.cell.refusing.aborted) this.#sessions.closing.throwIfAborted();
        session.work = this;
        const { signal: ended, unlink } = anyOf(session.signal, given);
        const sees = (/** @type {string} */ what) => {
            this.#seen.add(what);
            if (what === 'stop') this.#quit.abort();
        };
        const lock = lockOf(
            this.acquired,
            { signal: ended, stepSignal: this.#stepSignal(ended) },
            sees,
            this.#isLeader,
        );
        const finished = new AbortController();
        onAbort(ended, () => this.#reportIfOverdue(finished.signal));
        // Work may wait only for the signal of its lock, and Node would take that for the end.
        (async () => {
            const ends = [session.ended, this.#sessions.cell.refusing];
            while (!ends.some((each) => each.aborted)) await pause(Infinity, ends);
        })();
        const outer = (around.getStore() ?? []).filter((each) => each.#sessions.running.has(each));
        const running = Promise.resolve().then(() => around.run([...outer, this], work, lock));
        this.#sessions.running.set(this, running);
        const [result] = await Promise.allSettled([running]);
        finished.abort();
        this.isOverdue = false;
        const mayBeUnfinished = ended.aborted && !session.ended.aborted && this.#mayHaveSeenStop();
        const release = () => {
            this.#sessions.running.delete(this);
            return session.close().then(unlink);
        };
        return { outcome: () => this.#outcome(result, mayBeUnfinished, ended, given), release };
    }

    /**
     * Returns the value of the work, or throws the reason why the work does not count as complete.
     * @template T @param {PromiseSettledResult<T>} result @param {boolean} mayBeUnfinished
     * @param {AbortSignal} ended the signal of the lock @param {AbortSignal | undefined} given
     */
    #outcome(result, mayBeUnfinished, ended, given) {
        const { session, grant } = this.acquired;
        if (result.status === 'rejected') {
            const isAbort = [result.reason, Object(result.reason).cause].includes(ended.reason);
            throw session.loss && isAbort && !this.#isLeader ? lockLost(this.acquired, result.reason) : result.reason;
        }
        if (this.#isLeader) return result.value;
        if (session.loss) throw lockLost(this.acquired);
        if (!mayBeUnfinished) return result.value;
        given?.throwIfAborted();
        const detail = `the code under ${grant.name} was asked to stop because the client is closing, and may be unfinished`;
        throw new LockServiceError('lock-lost', detail);
    }

    /** Any operation that has a signal may have ended early, so it is enough that the work has taken one that has aborted. */
    #mayHaveSeenStop() {
        const seen = this.#seen;
        return (
            seen.has('stop') || seen.has('signal') || (seen.has('stepSignal') && this.#sessions.cell.refusing.aborted)
        );
    }

    /** @param {AbortSignal} finished */
    async #reportIfOverdue(finished) {
        const { cell, closing } = this.#sessions;
        // Work that has released its lock itself was not told to stop.
        if (this.acquired.session.ended.aborted && !this.acquired.session.loss) return;
        await pause(cell.settings.timeoutMs, [finished], true);
        this.isOverdue = !finished.aborted;
        // A close logs its own warning.
        if (!this.isOverdue || closing.aborted) return;
        cell.settings.log(
            `the code under ${this.acquired.name} is still running ${cell.settings.timeoutMs} ms after it was told to stop; ` +
                'make it check its lock more often, or set maxHoldMs',
        );
    }

    /** Aborts with the session, and when the work has had its time to stop. @param {AbortSignal} told */
    #stepSignal(told) {
        const { cell } = this.#sessions;
        const late = new AbortController();
        const { signal, unlink } = anyOf(this.acquired.session.ended, cell.refusing, late.signal);
        onAbort(signal, () => {
            unlink();
            this.#quit.abort();
        });
        if (this.#isLeader) {
            // A leader needs the other half of the time for its last write.
            onAbort(told, () => pause(cell.settings.timeoutMs / 2, [signal], true).then(() => late.abort(told.reason)));
        }
        return signal;
    }
}

exports.STEPPED_DOWN = STEPPED_DOWN;
exports.Work = Work;
exports.enclosingWork = enclosingWork;
exports.lockOf = lockOf;
