'use strict';
// Gives each client its own order of the voters, so that a fleet does not fill its first address.

const { connect } = require('node:net');
const { wayTo } = require('./names.js');

/** @typedef {import('./replica.js').Replica} Replica */

/** A voter is as near as the nearest if TCP connects to it at most this much later. */
const EQUALLY_NEAR_MS = 5;

/** A busy machine can make a voter seem far, so it gets several chances. */
const CHANCES = 3;

class Spreader {
    #nearestMs = Infinity;

    /** Those that come before the current one in this client's order. @param {Replica} current @param {Replica[]} all */
    preferredTo(current, all) {
        const preferred = all.filter((each) => each.rank < current.rank && each.seemedFar < CHANCES);
        return preferred.sort((a, b) => a.rank - b.rank);
    }

    /** @param {Replica} other @param {Replica} current */
    async isNear(other, current) {
        const ms = await this.#measure(other);
        if (ms === undefined || (ms > EQUALLY_NEAR_MS && (await this.#measure(current)) === undefined)) return false;
        const isNear = ms <= this.#nearestMs + EQUALLY_NEAR_MS;
        other.seemedFar = isNear ? 0 : other.seemedFar + 1;
        return isNear;
    }

    /** It makes no handshake. The kernel answers, so the replica's load does not count. @param {Replica} to @returns {Promise<number | undefined>} */
    #measure(to) {
        return new Promise((resolve) => {
            const socket = connect({ ...wayTo(to.address), timeout: 1_000 }).unref();
            let startedMs = performance.now();
            socket.on('lookup', () => (startedMs = performance.now()));
            socket.on('connect', () => {
                const ms = performance.now() - startedMs;
                this.#nearestMs = Math.min(this.#nearestMs, ms);
                resolve(ms);
            });
            for (const end of ['connect', 'timeout', 'error']) socket.on(end, () => socket.destroy());
            socket.on('close', () => resolve(undefined));
        });
    }
}

exports.Spreader = Spreader;
