'use strict';
// Locks, and the work that runs under them.

const { AsyncLocalStorage } = require('node:async_hooks');
const { getEventListeners } = require('node:events');
const { anyOf, pause, sharedController } = require('./clock.js');
const { LockServiceError } = require('./errors.js');

/** @import { Lock } from './index.d.ts' */
/** @typedef {{name: string, session: import('./session.js').Session, grant: {name: string, token: number, sequencer: string}}} Acquired */

const STEPPED_DOWN = 'the leader has stepped down';

/** The work around the running code, also across `await`. @type {AsyncLocalStorage<Work[]>} */
const around = new AsyncLocalStorage();

/** The work of this client around the caller, unless it has ended. @param {import('./sessions.js').Sessions} sessions */
const enclosingWork = (sessions) => (around.getStore() ?? []).filter((each) => sessions.running.has(each));

/**
 * @param {Acquired} acquired @param {Pick<Lock, 'signal' | 'stepSignal'>} signals
 * @param {() => void} [told] is called when the program hears that it is not held
 * @returns {Lock}
 */
function lockOf({ name, session, grant: { token, sequencer } }, { signal, stepSignal }, told, isLeader = false) {
    const remainingMs = () => {
        const leftMs = session.remainingMs();
        if (leftMs > 0 && !signal.aborted) return leftMs;
        told?.();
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
    return {
        token,
        sequencer,
        signal,
        stepSignal,
        isHeld,
        state,
        remainingMs,
        stepDown,
        release: () => session.close(),
    };
}

/** @param {AbortSignal} signal @param {() => unknown} listener */
const onAbort = (signal, listener) => (signal.aborted ? listener() : signal.addEventListener('abort', listener));

/** Whether an abort reaches somebody. `AbortSignal.any` adds no listener, and only a symbol shows it. @param {AbortSignal} signal */
const isObserved = (signal) =>
    getEventListeners(signal, 'abort').length > 0 ||
    Object.getOwnPropertySymbols(signal).some(
        (each) => /Dependant/.test(String(each)) && Reflect.get(signal, each)?.size > 0,
    );

/** The lock stays until the work has stopped, also after the work was told to stop. */
class Work {
    #sessions;
    #isLeader;
    /** Whether the work has seen that it must stop. */
    #isTold = false;
    #quit = sharedController();
    /** Aborts when the work has seen that it must stop, when its step must end, and when it has ended. */
    quit = this.#quit.signal;

    /** @param {import('./sessions.js').Sessions} sessions @param {Acquired} acquired @param {boolean} isLeader stands again after a loss, instead of failing */
    constructor(sessions, acquired, isLeader) {
        this.#sessions = sessions;
        this.#isLeader = isLeader;
        this.acquired = acquired;
    }

    /** Notes that the work has seen that it must stop. */
    notice() {
        this.#isTold = true;
        this.#quit.abort();
    }

    /** @template T @param {(lock: Lock) => T | Promise<T>} work @param {AbortSignal | undefined} given */
    async run(work, given) {
        const { session, grant } = this.acquired;
        // A close that has not seen this work releases the lock.
        const enclosing = enclosingWork(this.#sessions);
        if (enclosing.length === 0 || this.#sessions.cell.refusing.aborted) this.#sessions.closing.throwIfAborted();
        session.work = this;
        const { signal: ended, unlink } = anyOf(session.signal, given);
        const signals = { signal: this.#watched(ended), stepSignal: this.#watched(this.#stepSignal(ended)) };
        const lock = lockOf(this.acquired, signals, () => this.notice(), this.#isLeader);
        // Work may wait only for the signal of its lock, and Node would take that for the end.
        (async () => {
            const ends = [session.ended, this.#sessions.cell.refusing];
            while (!ends.some((each) => each.aborted)) await pause(Infinity, ends);
        })();
        const outer = (around.getStore() ?? []).filter((each) => each.#sessions.running.has(each));
        const running = Promise.resolve().then(() => around.run([...outer, this], work, lock));
        this.#sessions.running.set(this, running);
        const result = await running.finally(() => {
            this.#sessions.running.delete(this);
            return session.close().then(unlink);
        });
        if (!session.loss || this.#isTold || this.#isLeader) return result;
        throw new LockServiceError('lock-lost', `${grant.name} was lost while it was held, because ${session.loss}`);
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

    /** A signal that aborts with this one, and notes whether the work sees that. @param {AbortSignal} ended */
    #watched(ended) {
        const controller = sharedController();
        const { signal } = controller;
        const abort = () => {
            const isTold = isObserved(signal);
            controller.abort(ended.reason);
            if (isTold) this.notice();
            for (const name of ['aborted', 'reason', 'throwIfAborted']) {
                const get = () => {
                    this.notice();
                    return Reflect.get(AbortSignal.prototype, name, signal);
                };
                Object.defineProperty(signal, name, { get });
            }
        };
        onAbort(ended, abort);
        return signal;
    }
}

exports.STEPPED_DOWN = STEPPED_DOWN;
exports.Work = Work;
exports.enclosingWork = enclosingWork;
exports.lockOf = lockOf;
