'use strict';
// The connections to one replica, and single attempts on them.

const { stopwatch } = require('./clock.js');

/** @typedef {import('./index.d.ts').Reply} Reply */

const CELL_ID = 'lockservice-cell-id';

/** A proxy may answer by itself, replace the body of an error, or pass on half of a reply. @param {Reply} reply */
function parsed(reply) {
    const isJson = reply.status >= 400 || reply.headers['content-type']?.startsWith('application/json');
    try {
        const json = isJson && reply.body.length > 0 ? JSON.parse(reply.body.toString()) : undefined;
        if (reply.headers['lockservice-replica'] && (reply.status < 400 || json.code)) return { ...reply, json };
    } catch {
        // It is not the JSON of a replica.
    }
    throw new Error(`status ${reply.status} came from something else than a replica; check http or https`);
}

/** What a call knows about one of its attempts. */
class Attempt {
    elapsed = stopwatch();
    isSent = false;
    isTimedOut = false;
    /** Whether the replica's certificate was refused. */
    isRejected = false;
    /** The time since the last part of the reply. */
    sinceProgress = () => Infinity;
    /** @type {import('node:http').ClientRequest | undefined} */
    request;

    /** @param {Replica} replica */
    constructor(replica) {
        this.replica = replica;
    }

    /** One that has a connection ends by itself, unless `isForced`, because cancelling it destroys the connection. */
    withdraw(isForced = false) {
        if (isForced || (this.request?.socket?.connecting ?? true)) this.request?.destroy(new Error('withdrawn'));
    }
}

class Replica {
    #settings;
    #own;
    #http;
    #agent;
    /** The time since it has answered anything. */
    silenceMs = stopwatch();

    /** @param {URL} address @param {import('./settings.js').Settings} settings @param {import('./own-cell.js').OwnCell} own */
    constructor(address, settings, own) {
        this.address = address;
        this.#settings = settings;
        this.#own = own;
        this.#http = settings.isTls ? require('node:https') : require('node:http');
        this.#agent = new this.#http.Agent({ keepAlive: true, timeout: 30_000 });
    }

    /** Also ends the attempts that have outlasted their calls. */
    close() {
        this.#agent.destroy();
    }

    closeIdle() {
        Object.values(this.#agent.freeSockets).forEach((idle) => idle?.forEach((each) => each.destroy()));
    }

    /**
     * The answer of another cell is like none. An attempt never keeps the program running: its call does that.
     * @param {Attempt} attempt @param {import('node:http').RequestOptions} what @param {Buffer} body @param {number} limitMs
     */
    async send(attempt, what, body, limitMs) {
        const reply = parsed(await this.#exchange(attempt, what, body, limitMs));
        this.silenceMs = stopwatch();
        const named = String(reply.headers[CELL_ID] ?? '');
        const refusesId = reply.status === 421 && reply.json.code === 'wrong-cell-id';
        if (this.#own.accepts(this.address, named, reply.status, refusesId)) return reply;
        // An attempt from before the client knew an id has run there.
        attempt.isSent = !refusesId;
        throw new Error(refusesId ? `${reply.json.detail} (wrong-cell-id)` : `the other cell ${named} has answered`);
    }

    /** @type {Replica['send']} */
    #exchange(attempt, what, body, limitMs) {
        const { isTls } = this.#settings;
        return new Promise((resolve, reject) => {
            const token = this.#settings.token();
            // Node 18 would try only the first address of a name, which for localhost is often the wrong one.
            const connection = { agent: this.#agent, autoSelectFamily: true, ...(isTls && this.#settings.tls()) };
            const where = { host: this.address.hostname.replace(/[[\]]/g, ''), port: this.address.port };
            const request = (attempt.request = this.#http.request({ ...where, ...what, ...connection }));
            if (token) request.setHeader('authorization', `Bearer ${token}`);
            if (this.#own.id && !request.hasHeader(CELL_ID)) request.setHeader(CELL_ID, this.#own.id);
            const timer = setTimeout(() => {
                attempt.isTimedOut = true;
                attempt.withdraw(true);
            }, limitMs).unref();
            request.on('socket', (socket) => {
                socket.unref();
                if (socket.connecting) socket.once(isTls ? 'secureConnect' : 'connect', () => (attempt.isSent = true));
                else attempt.isSent = true;
            });
            request.on('close', () => clearTimeout(timer));
            request.on('error', (error) => {
                attempt.isRejected = Boolean(request.socket && Reflect.get(request.socket, 'authorizationError'));
                // The idle ones are probably broken too, and each would cost an attempt.
                if (attempt.isSent && 'code' in error) this.closeIdle();
                reject(error);
            });
            request.on('response', (reply) => {
                /** @type {Buffer[]} */
                const parts = [];
                const { statusCode: status = 0, headers } = reply;
                reply.on('error', reject).on('data', (part) => {
                    parts.push(part);
                    attempt.sinceProgress = stopwatch();
                });
                reply.on('end', () => resolve({ status, headers, body: Buffer.concat(parts), json: undefined }));
            });
            request.end(body);
        });
    }
}

module.exports = { Attempt, CELL_ID, Replica };
