'use strict';
// Registrations and watches that begin in the background.

const { stopwatch } = require('./clock.js');
const { hasCode } = require('./errors.js');

/** Remembers the outage that a start has met. Otherwise each registration would delay the program by the timeout. */
class Starts {
    #cell;
    /** For each start in the background, the time since it last got no answer. @type {Map<object, () => number>} */
    #unanswered = new Map();

    /** @param {import('./cell.js').Cell} cell */
    constructor(cell) {
        this.#cell = cell;
    }

    /** Whether a start goes on after this error. If so, call `end` later. @param {object} start @param {unknown} error */
    outlasts(start, error) {
        const goesOn = this.#cell.settings.startInBackground && this.#cell.isTemporary(error);
        if (goesOn && hasCode(error, 'unavailable', 'outcome-unknown')) this.#unanswered.set(start, stopwatch());
        return goesOn;
    }

    /** @param {object} start */
    end(start) {
        this.#unanswered.delete(start);
    }

    isInOutage() {
        const cell = this.#cell;
        return [...this.#unanswered.values()].some(
            (elapsed) => elapsed() <= Math.min(cell.sinceCallMs(), cell.sinceProgressMs()),
        );
    }
}

exports.Starts = Starts;
