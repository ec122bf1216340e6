'use strict';
// What a call knows about one of its attempts.

const { stopwatch } = require('./clock.js');

class Attempt {
    sentMs = performance.now();
    elapsed = stopwatch();
    /** How long the cell may keep it, and how long it may take even on a quick line. */
    waitMs = 0;
    holdMs = 0;
    /** The attempt timeout, which begins when the response is due. */
    timeoutMs = 0;
    isKeepAlive = false;
    isWrite = false;
    /** The detector prefers a keep-alive (2) as its probe, then a read (1). A write (0) may be waiting for a disk. */
    priority = 0;
    /** Even a replica that is cut off from its cell responds to a stale read. */
    isStale = false;
    isSent = false;
    isTimedOut = false;
    /** Whether the replica's certificate was refused. */
    isRejected = false;
    /** The code of the replica's refusal. */
    code = '';
    /** Whether a retry would not change the response. */
    isFinal = false;
    /** The time since the last part of its reply, or of a long reply before it on the channel. */
    sinceProgress = () => Infinity;
    /** @type {import('./channel.js').Channel | undefined} */
    channel;
    /** One that has a connection ends by itself, unless `isForced`, because cancelling it destroys an HTTP connection. @type {(isForced?: boolean) => void} */
    withdraw = () => {};

    /** @param {import('./replica.js').Replica} replica @param {boolean} isProbe a probe waits for a connection that is being opened, even if an older one exists */
    constructor(replica, isProbe) {
        this.replica = replica;
        this.isProbe = isProbe;
    }

    /** The time since the response was due, or since its last part arrived. A keep-alive must not wait behind a long response. */
    delayMs() {
        return Math.min(this.elapsed() - this.holdMs, this.isKeepAlive ? Infinity : this.sinceProgress());
    }

    /** Ends an attempt whose call has moved, so that the replica need not wait for it to shut down. */
    cancelIfDraining() {
        if (this.channel?.isDraining) this.abandon();
    }

    abandon() {
        this.isTimedOut = true;
        this.withdraw(true);
    }

    /** Whether this attempt went to the same address as the other, and on its channel or after it. @param {Attempt} other */
    sharesConnection({ replica, sentMs, channel }) {
        return (
            this.replica === replica && (this.sentMs >= sentMs || (channel !== undefined && this.channel === channel))
        );
    }
}

exports.Attempt = Attempt;
