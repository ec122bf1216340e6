'use strict';
// What a call knows about one of its attempts.

const { stopwatch } = require('./clock.js');

class Attempt {
    elapsed = stopwatch();
    /** How long the cell may keep it, and how long it may take even on a quick line. */
    waitMs = 0;
    holdMs = 0;
    isSent = false;
    isTimedOut = false;
    /** Whether the replica's certificate was refused. */
    isRejected = false;
    /** The code of the replica's refusal. */
    code = '';
    /** The time since the last part of its reply, or of a long reply before it on the channel. */
    sinceProgress = () => Infinity;
    /** @type {import('./channel.js').Channel | undefined} */
    channel;
    /** One that has a connection ends by itself, unless `isForced`, because cancelling it destroys an HTTP connection. @type {(isForced?: boolean) => void} */
    withdraw = () => {};

    /** @param {import('./replica.js').Replica} replica @param {boolean} isInDoubt it would rather wait for a new connection than use the present one */
    constructor(replica, isInDoubt) {
        this.replica = replica;
        this.isInDoubt = isInDoubt;
    }

    lateByMs() {
        return this.elapsed() - this.holdMs;
    }
}

module.exports = { Attempt };
