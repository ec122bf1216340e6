'use strict';
// The HTTP connections to one address. None keeps the program running: a call does that.

const { IDLE_MS } = require('./channel.js');
const { stopwatch } = require('./clock.js');
const { wayTo } = require('./names.js');

class Pool {
    #address;
    #settings;
    #http;
    #agent;
    /** With which of the host's IP addresses a connection begins. */
    turn = 0;

    /** @param {URL} address @param {import('./settings.js').Settings} settings */
    constructor(address, settings) {
        this.#address = address;
        this.#settings = settings;
        this.#http = settings.isTls ? require('node:https') : require('node:http');
        this.#agent = new this.#http.Agent({ keepAlive: true, timeout: IDLE_MS });
    }

    close() {
        this.#agent.destroy();
    }

    closeIdle() {
        Object.values(this.#agent.freeSockets).forEach((idle) => idle?.forEach((each) => each.destroy()));
    }

    /** Begins a request with the credentials. @param {import('node:http').RequestOptions} what @param {{isSent: boolean, isRejected: boolean}} line gets how far it has come */
    begin(what, line) {
        const [{ isTls }, token] = [this.#settings, this.#settings.token()];
        const connection = {
            agent: this.#agent,
            ...wayTo(this.#address, this.turn),
            ...(isTls && this.#settings.tls()),
        };
        const request = this.#http.request({ ...what, ...connection });
        if (token) request.setHeader('authorization', `Bearer ${token}`);
        request.on('socket', (socket) => {
            socket.unref();
            if (socket.connecting) socket.once(isTls ? 'secureConnect' : 'connect', () => (line.isSent = true));
            else line.isSent = true;
        });
        return request.on('error', (error) => {
            line.isRejected = Boolean(request.socket && Reflect.get(request.socket, 'authorizationError'));
            if (error instanceof AggregateError) this.turn++;
        });
    }

    /** @param {import('./channel.js').Exchange} exchange */
    send({ attempt, request: { body, ...what }, resolve, reject }) {
        const request = this.begin(what, attempt);
        // Node gives the body of a DELETE no length by itself.
        if (body.length > 0) request.setHeader('content-length', body.length);
        attempt.channel = undefined;
        attempt.withdraw = (isForced) => {
            if (isForced || (request.socket?.connecting ?? true)) request.destroy(new Error('withdrawn'));
        };
        request.on('error', (error) => {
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
    }
}

exports.Pool = Pool;
