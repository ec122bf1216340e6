'use strict';
// Pays for the hedged and repeated attempts of a client, so that late answers do not multiply the load.

const { stopwatch } = require('./clock.js');

/** These numbers count attempts. Only keep-alives take the reserve. */
const FULL = 6;
const RESERVE = 3;
const FOR_EACH_ANSWER = 0.1;
const FOR_EACH_SECOND = 0.2;

class Budget {
    #left = FULL;
    #uncountedMs = stopwatch();

    /** Returns false if nothing is left for such an attempt. @param {boolean} isKeepAlive */
    take(isKeepAlive) {
        this.add((FOR_EACH_SECOND * this.#uncountedMs()) / 1_000);
        this.#uncountedMs = stopwatch();
        if (this.#left < 1 + (isKeepAlive ? 0 : RESERVE)) return false;
        this.#left--;
        return true;
    }

    add(attempts = FOR_EACH_ANSWER) {
        this.#left = Math.min(FULL, this.#left + attempts);
    }
}

module.exports = { Budget };
