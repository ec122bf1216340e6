'use strict';
// Requests that outlast the failure of a replica, and run only once.

const { randomUUID } = require('node:crypto');
const { backoffMs, pause, stopwatch } = require('./clock.js');
const { LockServiceError, OutcomeUnknownError, hasCode, unavailable } = require('./errors.js');
const { OwnCell } = require('./own-cell.js');

/** @typedef {import('./index.d.ts').Reply} Reply */
/**
 * With `once` a request has one attempt and no idempotency key. One in the background does not keep the program running.
 * @typedef {import('./index.d.ts').RequestOptions & {timeoutMs?: number, once?: boolean, isBackground?: boolean}} Options
 */

const ATTEMPT_MS = 3_000;
const CELL_ID = 'lockservice-cell-id';

/** The cell remembers an idempotency key for ten minutes. */
const REPEATABLE_MS = 540_000;

/** These refusals concern only one attempt. An earlier one without a reply may still have been executed. */
const OF_ONE_ATTEMPT = /^(410|413|429|507)|not-found|cannot-roll-back|change-in-progress|quorum-at-risk|replica-/;

/** @param {string} route @param {string} name */
function pathOf(route, name) {
    if (!String(name).startsWith('/ls/')) {
        throw new TypeError(`'${name}' is not a name in a cell; write it as /ls/local/...`);
    }
    return `/v1/${route}${name.split('/').map(encodeURIComponent).join('/')}`;
}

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

/** The replicas. A request begins at the one that has answered last. */
class Cell {
    #current = 0;
    #wasAccepted = false;
    #http;
    #agent;
    #own;

    /** @param {import('./settings.js').Settings} settings */
    constructor(settings) {
        this.settings = settings;
        this.#own = new OwnCell(settings);
        this.#http = settings.isTls ? require('node:https') : require('node:http');
        this.#agent = new this.#http.Agent({ keepAlive: true, maxFreeSockets: 8, timeout: 30_000 });
    }

    /** Whether a program that can wait should try again. @param {unknown} error */
    isTemporary(error) {
        const waits = ['unavailable', 'outcome-unknown', 'session-expired', 'quota-exceeded', 'storage-full'];
        return hasCode(error, ...waits) || (hasCode(error, 'unauthenticated') && this.#wasAccepted);
    }

    /** @param {string} method @param {string} path @param {Options} options @returns {Promise<Reply>} */
    async request(method, path, options) {
        const { waitMs = 0, timeoutMs = this.settings.timeoutMs, once, isBackground, signal } = options;
        const elapsed = stopwatch();
        const { headers, body } = this.#encode(path, options);
        const isWrite = !['GET', 'HEAD'].includes(method) && !once;
        let mayBeDone = isWrite && 'idempotency-key' in headers;
        if (isWrite) headers['idempotency-key'] ??= randomUUID();
        const { addresses } = this.settings;
        const totalMs = Math.min(timeoutMs + waitMs, REPEATABLE_MS);
        // A replica that hangs must leave time for another one.
        const attemptMs = Math.min(ATTEMPT_MS, once || addresses.length === 1 ? timeoutMs : timeoutMs / 2);
        let last;
        for (let index = this.#current, failures = 1; !signal?.aborted; failures++) {
            const limitMs = Math.min(attemptMs + waitMs, totalMs - elapsed());
            // A replica without a leader must say so before the attempt times out.
            headers['lockservice-timeout-ms'] = String(Math.max(1, Math.floor(Math.min(attemptMs, limitMs) * 0.75)));
            const seen = { wasSent: false, isRejected: false };
            const sent = this.#send(
                addresses[index],
                { method, path, headers, signal },
                body,
                limitMs,
                seen,
                isBackground,
            );
            const reply = await sent
                .then((raw) => this.#ofOwnCell(addresses[index], parsed(raw), seen))
                .catch((cause) => {
                    const why = cause.message || cause.code;
                    last = new Error(`${addresses[index].origin}: ${why}`, { cause });
                });
            const code = reply && reply.status >= 400 ? reply.json.code : undefined;
            if (reply && code) last = new LockServiceError(code, reply.json.detail, { problem: reply.json });
            let pauseMs = 0;
            if (!reply) {
                mayBeDone ||= isWrite && seen.wasSent;
                // The idle ones are probably as dead, and each would cost an attempt.
                if (seen.wasSent && !signal?.aborted) this.closeIdle();
            } else if (reply.status === 401) {
                seen.isRejected = true;
                mayBeDone ||= isWrite && 'lockservice-outcome' in reply.headers;
            } else if (code === 'overloaded' || code === 'rate-limited') {
                pauseMs = 1_000 * Number(reply.headers['retry-after'] ?? 0);
            } else if (reply.status >= 500 && reply.status !== 507) {
                mayBeDone ||= isWrite;
            } else if (mayBeDone && OF_ONE_ATTEMPT.test(`${reply.status} ${code}`)) {
                break;
            } else {
                this.#current = index;
                this.#wasAccepted = true;
                if (code) throw last;
                return reply;
            }
            if (signal?.aborted) break;
            this.#own.missed(addresses[index]);
            const following = (index + 1) % addresses.length;
            if (this.#current === index) this.#current = following;
            index = following;
            if (failures >= addresses.length) {
                // Credentials that have worked may be renewed in a moment. Others are wrong.
                if (seen.isRejected && !this.#wasAccepted) break;
                pauseMs = Math.max(pauseMs, this.#own.pauseMs(backoffMs(failures - addresses.length)));
            }
            if (once || elapsed() >= totalMs - 50) break;
            await pause(Math.min(pauseMs, (totalMs - elapsed()) / 2), [signal], isBackground);
            if (elapsed() >= totalMs) break;
        }
        if (mayBeDone)
            throw new OutcomeUnknownError(headers['idempotency-key'], signal?.aborted ? signal.reason : last);
        signal?.throwIfAborted();
        throw hasCode(last, 'unauthenticated') ? last : unavailable(last);
    }

    /** The answer of another cell is like none. @param {URL} address @param {Reply} reply @param {{wasSent: boolean}} seen */
    #ofOwnCell(address, reply, seen) {
        const named = String(reply.headers[CELL_ID] ?? '');
        const refusesId = reply.status === 421 && reply.json.code === 'wrong-cell-id';
        if (this.#own.accepts(address, named, reply.status, refusesId)) return reply;
        // An attempt from before the client knew an id has run there.
        seen.wasSent = !refusesId;
        throw new Error(refusesId ? `${reply.json.detail} (wrong-cell-id)` : `the other cell ${named} has answered`);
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

    /**
     * @param {URL} address @param {import('node:http').RequestOptions} what @param {Buffer} body @param {number} limitMs
     * @param {{wasSent: boolean, isRejected: boolean}} seen @returns {Promise<Reply>}
     */
    #send(address, what, body, limitMs, seen, isBackground = false) {
        const { isTls } = this.settings;
        return new Promise((resolve, reject) => {
            const token = this.settings.token();
            // Node 18 would try only the first address of a name, which for localhost is often the wrong one.
            const connection = { agent: this.#agent, autoSelectFamily: true, ...(isTls && this.settings.tls()) };
            const where = { host: address.hostname.replace(/[[\]]/g, ''), port: address.port };
            const request = this.#http.request({ ...where, ...what, ...connection });
            if (token) request.setHeader('authorization', `Bearer ${token}`);
            if (this.#own.id && !request.hasHeader(CELL_ID)) request.setHeader(CELL_ID, this.#own.id);
            const timer = setTimeout(
                () => request.destroy(new Error(`no answer within ${Math.round(limitMs)} ms`)),
                limitMs,
            );
            timer.unref();
            request.on('socket', (socket) => {
                if (isBackground) socket.unref();
                if (request.reusedSocket) seen.wasSent = true;
                else socket.once(isTls ? 'secureConnect' : 'connect', () => (seen.wasSent = true));
            });
            request.on('close', () => clearTimeout(timer));
            request.on('error', (error) => {
                seen.isRejected = Boolean(request.socket && Reflect.get(request.socket, 'authorizationError'));
                reject(error);
            });
            request.on('response', (reply) => {
                /** @type {Buffer[]} */
                const parts = [];
                const { statusCode: status = 0, headers } = reply;
                reply.on('data', (part) => parts.push(part)).on('error', reject);
                reply.on('end', () => resolve({ status, headers, body: Buffer.concat(parts), json: undefined }));
            });
            request.end(body);
        });
    }

    closeIdle() {
        Object.values(this.#agent.freeSockets).forEach((idle) => idle?.forEach((each) => each.destroy()));
    }
}

module.exports = { Cell, pathOf };
