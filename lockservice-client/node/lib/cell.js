'use strict';
// The cell, as the rest of the client sees it.

const { Call } = require('./call.js');
const { hasCode } = require('./errors.js');
const { OwnCell } = require('./own-cell.js');
const { Replica } = require('./replica.js');
const { Turns } = require('./turns.js');

/**
 * @typedef {object} Timing
 * @property {number} [timeoutMs]
 * @property {boolean} [isPoll] It has one attempt, and ends when that is late. Its caller then asks without a wait.
 * @property {boolean} [isKeepAlive]
 * @property {boolean} [isUrgent] The last keep-alive was late.
 * @property {boolean} [isBackground] It does not keep the program running.
 */
/** @typedef {import('./index.d.ts').RequestOptions & Timing} Options */

/** @param {string} route @param {string} name */
function pathOf(route, name) {
    if (!String(name).startsWith('/ls/')) {
        throw new TypeError(`'${name}' is not a name in a cell; write it as /ls/local/...`);
    }
    return `/v1/${route}${name.split('/').map(encodeURIComponent).join('/')}`;
}

class Cell {
    #replicas;
    #turns = new Turns();
    /** Keep-alives never wait behind calls. */
    keepAlives = new Turns();
    /** Where a call begins. */
    #current = 0;
    /** How long the last answer took. */
    roundTripMs = 0;
    wasAccepted = false;
    /** How many sessions outside a queue have a keep-alive that waits at the cell. */
    waiting = 0;

    /** @param {import('./settings.js').Settings} settings */
    constructor(settings) {
        this.settings = settings;
        this.own = new OwnCell(settings);
        this.#replicas = settings.addresses.map((each) => new Replica(each, settings, this.own));
    }

    /** Whether a program that can wait should try again. @param {unknown} error */
    isTemporary(error) {
        const waits = ['unavailable', 'outcome-unknown', 'session-expired', 'quota-exceeded', 'storage-full'];
        return hasCode(error, ...waits) || (hasCode(error, 'unauthenticated') && this.wasAccepted);
    }

    /** @param {string} method @param {string} path @param {Options} options @returns {Promise<import('./index.d.ts').Reply>} */
    async request(method, path, options) {
        const call = new Call(this, { method, path, ...this.#encode(path, options) }, options);
        if (options.waitMs || options.isKeepAlive) return call.run();
        return this.#turns.run(this.settings.timeoutMs + 1, options, () => call.run());
    }

    inOrder() {
        return [...this.#replicas.slice(this.#current), ...this.#replicas.slice(0, this.#current)];
    }

    /**
     * The client stays with a replica that answers other calls, because a move costs connections.
     * @param {Replica} by @param {number} callMs @param {number} roundTripMs negative if a change has ended a wait
     */
    served(by, callMs, roundTripMs) {
        this.wasAccepted = true;
        if (this.#replicas[this.#current].silenceMs() >= callMs) this.#current = this.#replicas.indexOf(by);
        if (roundTripMs >= 0) this.roundTripMs = roundTripMs;
    }

    /** @param {Replica} at */
    failed(at) {
        this.own.missed(at.address);
        if (this.#replicas[this.#current] === at) this.#current = (this.#current + 1) % this.#replicas.length;
    }

    /** Bad input must fail here, where no retry hides it. @param {string} path @param {Options} options */
    #encode(path, { body, headers: given = {} }) {
        if (!/^\/[!-~]*$/.test(path))
            throw new TypeError(`'${path}' is not a path; write it as /v1/..., with percent-encoding`);
        /** @type {Record<string, string>} */
        const headers = {};
        for (const [name, value] of Object.entries(given)) {
            require('node:http').validateHeaderName(name);
            require('node:http').validateHeaderValue(name, value);
            headers[name.toLowerCase()] = value;
        }
        if (body !== undefined && !(body instanceof Uint8Array)) headers['content-type'] = 'application/json';
        const bytes = Buffer.from(body instanceof Uint8Array ? body : (JSON.stringify(body) ?? ''));
        // Node gives the body of a DELETE no length by itself.
        if (bytes.length > 0) headers['content-length'] = String(bytes.length);
        return { headers, body: bytes };
    }

    closeIdle() {
        this.#replicas.forEach((each) => each.closeIdle());
    }
}

module.exports = { Cell, pathOf };
