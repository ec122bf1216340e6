'use strict';
// Locks, and the work that runs under them.

const { getEventListeners } = require('node:events');
const { anyOf, pause, sharedController } = require('./clock.js');
const { LockServiceError } = require('./errors.js');

/** @import { Lock } from './index.d.ts' */
/** @typedef {{session: import('./session.js').Session, grant: {name: string, token: number, sequencer: string}}} Acquired */

/**
 * @param {Acquired} acquired @param {AbortSignal} signal @param {() => void} [told] is called when the program hears that it is not held
 * @returns {Lock}
 */
function lockOf({ session, grant: { token, sequencer } }, signal, told) {
    const remainingMs = () => {
        const leftMs = session.remainingMs();
        if (leftMs > 0 && !signal.aborted) return leftMs;
        told?.();
        return 0;
    };
    return { token, sequencer, signal, isHeld: () => remainingMs() > 0, remainingMs, release: () => session.close() };
}

/** Whether an abort reaches somebody. `AbortSignal.any` adds no listener, and only a symbol shows it. @param {AbortSignal} signal */
const isObserved = (signal) =>
    getEventListeners(signal, 'abort').length > 0 ||
    Object.getOwnPropertySymbols(signal).some(
        (each) => /Dependant/.test(String(each)) && Reflect.get(signal, each)?.size > 0,
    );

/** The lock stays until the work has stopped, also after the work was told to stop. */
class Work {
    #sessions;
    /** Whether the work has seen that it must stop. */
    isTold;

    /** @param {import('./sessions.js').Sessions} sessions @param {Acquired} acquired @param {boolean} isLeader stands again after a loss, instead of failing */
    constructor(sessions, acquired, isLeader) {
        this.#sessions = sessions;
        this.isTold = isLeader;
        this.acquired = acquired;
    }

    /** @template T @param {(lock: Lock) => T | Promise<T>} work @param {AbortSignal | undefined} given */
    async run(work, given) {
        const { session, grant } = this.acquired;
        // A close that has not seen this work releases the lock.
        this.#sessions.closing.throwIfAborted();
        session.work = this;
        const { signal: ended, unlink } = anyOf(session.signal, given);
        const lock = lockOf(this.acquired, this.#watched(ended), () => (this.isTold = true));
        // Work may wait only for the signal of its lock, and Node would take that for the end.
        (async () => {
            const ends = [session.ended, this.#sessions.cell.refusing];
            while (!ends.some((each) => each.aborted)) await pause(Infinity, ends);
        })();
        const running = Promise.resolve(lock).then(work);
        this.#sessions.running.add(running);
        const result = await running.finally(() => {
            this.#sessions.running.delete(running);
            return session.close().then(unlink);
        });
        if (!session.loss || this.isTold) return result;
        throw new LockServiceError('lock-lost', `${grant.name} was lost during the work, because ${session.loss}`);
    }

    /** A signal that aborts with this one, and notes whether the work sees that. @param {AbortSignal} ended */
    #watched(ended) {
        const controller = sharedController();
        const { signal } = controller;
        const abort = () => {
            const isTold = isObserved(signal);
            controller.abort(ended.reason);
            this.isTold ||= isTold;
            for (const name of ['aborted', 'reason', 'throwIfAborted']) {
                const get = () => {
                    this.isTold = true;
                    return Reflect.get(AbortSignal.prototype, name, signal);
                };
                Object.defineProperty(signal, name, { get });
            }
        };
        if (ended.aborted) abort();
        else ended.addEventListener('abort', abort);
        return signal;
    }
}

module.exports = { Work, lockOf };
