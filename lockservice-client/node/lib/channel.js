'use strict';
// Many requests on one connection. docs/reference/channel.md has the protocol.

const { stopwatch } = require('./clock.js');
const { Frames, LARGEST_MESSAGE } = require('./websocket.js');

/** @typedef {import('./index.d.ts').Reply} Reply */
/** @typedef {{method: string, path: string, headers: Record<string, string>, body: Buffer}} Request */
/**
 * An attempt on its way. It ends with `resolve` or `reject`, or goes on with `byHttp` if no channel can carry it.
 * @typedef {{attempt: import('./attempt.js').Attempt, request: Request, resolve(reply: Reply): void, reject(error: Error): void, byHttp(): void}} Exchange
 */

/** A connection without requests is closed after this time. */
const IDLE_MS = 30_000;

/** A larger body goes by plain HTTP, so that it holds up no keep-alive on a thin line. */
const LARGEST_BODY = 2_048;

/** A line is thin if so many parts of one reply each take this long. Long replies then hold up all other calls. */
const SLOW_PARTS = 5;
const SLOW_PART_MS = 100;

/** @param {Request} request */
const isKeepAlive = ({ method, path }) => method === 'POST' && /^\/v1\/sessions\/[^/?]+\/keepalive$/.test(path);

/** Any other header may mean something else on a channel. */
const HEADER = /^(lockservice-[\w-]+|if-(none-)?match|idempotency-key|accept|content-type|prefer)$/;

/** A binary chunk begins with 8 bytes for the id, and one that says whether more chunks follow. */
const CHUNK_HEAD = 9;

const BODY = Buffer.from(',"body":');

/**
 * Cuts out the body, which is the last field, before it parses the rest. The caller gets its bytes as they are, because JSON.parse
 * rounds large numbers.
 * @param {Buffer} text
 */
function parse(text) {
    // A binary chunk begins with its id, whose highest byte is 0. No JSON does.
    if (text[0] === 0) {
        const message = { id: Number(text.readBigUInt64BE()), more: text[CHUNK_HEAD - 1] === 1 };
        return { message, chunk: text.subarray(CHUNK_HEAD) };
    }
    const at = text.indexOf(BODY);
    if (at < 0) return { message: JSON.parse(text.toString()) };
    return { message: JSON.parse(`${text.toString('utf8', 0, at)}}`), body: text.subarray(at + BODY.length, -1) };
}

/** @param {Request} request */
function suitsChannel({ method, path, headers, body }) {
    const areUsual = Object.entries(headers).every(
        ([name, value]) => HEADER.test(name) && typeof value === 'string' && /^[ -~]+$/.test(value),
    );
    return (
        areUsual &&
        body.length <= LARGEST_BODY &&
        /^(GET|PUT|POST|PATCH|DELETE) \/v1\/(?!.*push=)/.test(`${method} ${path}`)
    );
}

/** Whether flow control covers it. Keep-alives have the odd ids, so this is known also for the reply to a cancelled request. @param {number} id */
const isCounted = (id) => id % 2 === 0;

class Channel {
    #frames;
    #timeoutMs;
    #limits = { windowBytes: 0, maxRequests: 0 };
    #lastId = 0;
    /** @type {Map<number, {exchange: Exchange, status: number, headers: Record<string, string>, parts: Buffer[], sincePartMs(): number, slowParts: number}>} */
    #pending = new Map();
    /** The counted requests in flight, and the bytes for which no credit was returned yet. */
    #requests = 0;
    #sentBytes = 0;
    #readBytes = 0;
    #silenceMs = stopwatch();
    #isInReply = false;
    #idle = setTimeout(() => this.#pending.size === 0 && this.retire(), IDLE_MS).unref();
    isRetired = false;
    /** Whether the replica has asked the client to leave. */
    isDraining = false;
    onDrain = () => {};
    onThin = () => {};
    onHello = () => {};

    /** @param {import('node:net').Socket} socket @param {string} credentials those of its upgrade @param {number} timeoutMs how long it may be silent before it counts as dead */
    constructor(socket, credentials, timeoutMs) {
        this.credentials = credentials;
        this.#frames = new Frames(socket);
        this.#timeoutMs = timeoutMs;
        socket.on('data', (/** @type {Buffer} */ bytes) => {
            this.#silenceMs = stopwatch();
            try {
                for (const text of this.#frames.read(bytes)) this.#take(text);
            } catch (error) {
                this.close(Object(error).message);
            }
        });
        socket.on('error', (error) => this.close(error.message));
        socket.on('end', () => this.close()).on('close', () => this.close());
    }

    /** Closes the channel once its requests have ended. */
    retire() {
        this.isRetired = true;
        this.#restIfIdle();
    }

    close(why = 'its connection was closed') {
        this.retire();
        for (const [id, { exchange }] of this.#pending) {
            this.#end(id);
            exchange.reject(new Error(`the channel was closed: ${why}`));
        }
    }

    #restIfIdle() {
        if (this.#pending.size > 0) return;
        if (!this.isRetired) return void this.#idle.refresh();
        clearTimeout(this.#idle);
        this.#frames.close();
    }

    /** @param {Exchange} exchange */
    send(exchange) {
        const { body, ...head } = exchange.request;
        const id = (this.#lastId += 2) + Number(isKeepAlive(exchange.request));
        const text = Buffer.from(JSON.stringify({ id, ...head, base64: body.toString('base64') || undefined }));
        const { maxRequests, windowBytes } = this.#limits;
        const isFull = this.#requests >= maxRequests || this.#sentBytes + text.length > windowBytes;
        if (text.length > LARGEST_MESSAGE || (isCounted(id) && isFull)) return exchange.byHttp();
        // A keep-alive that is due must not wait behind a long reply on a thin line.
        if (!isCounted(id) && exchange.attempt.waitMs === 0 && this.#isInLongReply()) return exchange.byHttp();
        if (isCounted(id)) {
            this.#requests++;
            this.#sentBytes += text.length;
        }
        this.#pending.set(id, { exchange, status: 0, headers: {}, parts: [], sincePartMs: () => 0, slowParts: 0 });
        const { attempt } = exchange;
        attempt.isSent = true;
        attempt.channel = this;
        attempt.sinceProgress = () => (this.#isInLongReply() ? this.#silenceMs() : Infinity);
        attempt.withdraw = (isForced) => {
            if (!isForced || !this.#pending.has(id)) return;
            this.isRetired ||= attempt.delayMs() >= this.#timeoutMs && this.#silenceMs() >= attempt.elapsed();
            this.#frames.send(Buffer.from(JSON.stringify({ cancel: id })));
            this.#end(id);
            exchange.reject(new Error('withdrawn'));
        };
        this.#frames.send(text);
    }

    #isInLongReply() {
        return this.#isInReply || this.#frames.isInMessage();
    }

    /** @param {number} id */
    #end(id) {
        this.#pending.delete(id);
        if (isCounted(id)) this.#requests--;
        this.#restIfIdle();
    }

    /** @param {Buffer} text */
    #take(text) {
        const { message, body, chunk } = parse(text);
        const { hello, drain, credit = 0, id, status, headers = {}, more } = message;
        if (drain && !this.isDraining) {
            this.isDraining = true;
            return this.onDrain();
        }
        if (hello) {
            this.#limits = hello;
            return this.onHello();
        }
        this.#isInReply = more;
        this.#sentBytes -= credit;
        if (isCounted(id) && (this.#readBytes += text.length) >= this.#limits.windowBytes / 8) {
            this.#frames.send(Buffer.from(JSON.stringify({ credit: this.#readBytes })));
            this.#readBytes = 0;
        }
        const reply = this.#pending.get(id);
        if (!reply) return;
        if (reply.sincePartMs() > SLOW_PART_MS && ++reply.slowParts === SLOW_PARTS) this.onThin();
        if (more) reply.sincePartMs = stopwatch();
        reply.status ||= status;
        if (body) reply.headers['content-type'] = status < 400 ? 'application/json' : 'application/problem+json';
        for (const name of Object.keys(headers)) reply.headers[name.toLowerCase()] = headers[name];
        reply.parts.push(body ?? chunk ?? Buffer.from(message.base64 ?? '', 'base64'));
        if (more) return;
        this.#end(id);
        const { exchange, parts } = reply;
        const head = { status: reply.status, headers: reply.headers };
        // A backup or a stream gets 406.
        if (head.status === 406) exchange.byHttp();
        else exchange.resolve({ ...head, body: Buffer.concat(parts), json: undefined });
    }
}

exports.Channel = Channel;
exports.IDLE_MS = IDLE_MS;
exports.isKeepAlive = isKeepAlive;
exports.suitsChannel = suitsChannel;
