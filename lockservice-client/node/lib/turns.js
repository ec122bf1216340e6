'use strict';
// Limits the requests that are under way, so that load causes no handshakes.

const { pause } = require('./clock.js');

const MAX_AT_ONCE = 32;

class Turns {
    #free = MAX_AT_ONCE;
    /** In the order of arrival. @type {Set<AbortController>} */
    #waiting = new Set();

    /**
     * Runs `request` at its turn, or else when the time is over or the signal aborts. It must then end by itself.
     * @template T @param {() => number} leftMs @param {import('./cell.js').Options} options @param {() => Promise<T>} request
     */
    async run(leftMs, { signal, isBackground }, request) {
        if (this.#free > 0) {
            this.#free--;
        } else {
            const turn = new AbortController();
            this.#waiting.add(turn);
            while (leftMs() > 0 && !signal?.aborted && !turn.signal.aborted) {
                await pause(leftMs(), [signal, turn.signal], isBackground);
            }
            if (this.#waiting.delete(turn)) return request();
        }
        try {
            return await request();
        } finally {
            const [next] = this.#waiting;
            if (this.#waiting.delete(next)) next.abort(this);
            else this.#free++;
        }
    }
}

exports.Turns = Turns;
