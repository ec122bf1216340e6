'use strict';
// Opens the channel to one address when an attempt needs it, and replaces it when it is silent.

const { Channel, isKeepAlive } = require('./channel.js');
const { stopwatch } = require('./clock.js');
const { upgrade } = require('./websocket.js');

/** @typedef {import('./channel.js').Exchange} Exchange */
/** @typedef {{request: import('node:http').ClientRequest, elapsed(): number, timer: NodeJS.Timeout, line: {isSent: boolean}, socket?: import('node:net').Socket}} Opening */

/** For so long, plain HTTP carries the requests after an upgrade was refused, or has only failed. */
const AFTER_REFUSAL_MS = 60_000;
const AFTER_FAILURE_MS = 1_000;

/** The replica's first message follows the upgrade at once, unless a proxy swallows it. */
const HELLO_MS = 3_000;

/** On a thin line, plain HTTP carries the requests for so long. */
const ON_THIN_LINE_MS = 600_000;

/** After this time, TCP has lost a packet. */
const CONNECT_MS = 1_000;

/** @param {Opening} opening */
const isConnected = ({ request }) => request.socket?.connecting === false;

class Channels {
    #settings;
    #pool;
    #onDrain;
    /** @type {Channel | undefined} */
    current;
    /** Also the retired ones that still have requests. @type {Set<Channel>} */
    #all = new Set();
    /** The first that opens wins, and ends the others. @type {Opening[]} */
    #race = [];
    /** @type {Set<Exchange>} */
    #waiting = new Set();
    #credentials = '';
    /** How long the next upgrade waits after one in vain, and whether plain HTTP has served since. */
    #httpForMs = 0;
    #httpUntilMs = 0;
    #httpWorks = false;
    #thinUntilMs = 0;

    /** @param {import('./settings.js').Settings} settings @param {import('./pool.js').Pool} pool @param {(old: Channel) => void} onDrain */
    constructor(settings, pool, onDrain) {
        this.#onDrain = onDrain;
        this.#settings = settings;
        this.#pool = pool;
    }

    /** Only keep-alives go on with former credentials, so that a renewal costs no lock while handshakes are slow. @param {Exchange} [exchange] */
    #usable(exchange) {
        const fits = this.current?.credentials === this.#credentials || (exchange && isKeepAlive(exchange.request));
        return fits && !this.current?.isRetired ? this.current : undefined;
    }

    /** @param {Exchange} exchange */
    send(exchange) {
        this.#credentials = this.#settings.credentials();
        if (performance.now() < this.#thinUntilMs) return exchange.byHttp();
        const newest = this.#race.at(-1);
        if (!newest) {
            if (!this.#usable() && performance.now() >= this.#httpUntilMs) this.#open();
        } else if (!isConnected(newest) && newest.elapsed() >= CONNECT_MS) {
            // A lost packet or a dead machine holds up no further attempt. This costs the cell no handshake yet.
            this.#open();
        }
        const hasWay = this.#httpWorks || (this.#usable(exchange) && !exchange.attempt.isProbe);
        if (this.#race.length === 0 || hasWay) return this.#pass(exchange);
        this.#waiting.add(exchange);
        exchange.attempt.withdraw = () => {
            this.#waiting.delete(exchange);
            exchange.reject(new Error('withdrawn'));
            // A connection that is being made keeps the program running.
            if (this.#waiting.size === 0)
                this.#race.filter((each) => !isConnected(each)).forEach((each) => this.#drop(each));
        };
    }

    /** @param {Exchange} exchange */
    #pass(exchange) {
        const channel = this.#usable(exchange);
        if (channel) channel.send(exchange);
        else exchange.byHttp();
    }

    isOpening() {
        return this.#race.length > 0;
    }

    /** Opens a further connection beside the channel. @param {boolean} isUrgent whether to open one even beside an unfinished handshake */
    reconnect(isUrgent) {
        if (this.isOpening() ? isUrgent : this.current?.isRetired === false) this.#open();
    }

    /** Keeps a channel that has served a call, because it was only busy. @param {Channel | undefined} served none stands for plain HTTP */
    confirm(served) {
        if (!served) this.#httpWorks = this.#httpForMs > 0 && !this.#usable();
        else if (served === this.#usable()) this.#endRace();
    }

    /**
     * Gives up a handshake that nobody needs and that has cost the replica nothing yet. It would delay the clients that have no
     * connection at all.
     */
    leaveQueue() {
        if (this.#waiting.size === 0 && !this.#race.some((each) => each.line.isSent)) this.#endRace();
    }

    close() {
        this.#endRace(new Error('the client is closed'));
        this.#all.forEach((each) => each.close());
    }

    /** @param {Opening} opening */
    #drop(opening, hasWon = false) {
        this.#race = this.#race.filter((each) => each !== opening);
        clearTimeout(opening.timer);
        if (!hasWon) (opening.socket ?? opening.request).destroy();
    }

    /** @param {Error} [error] */
    #endRace(error, isRejected = false) {
        this.#race.forEach((each) => this.#drop(each));
        for (const exchange of this.#waiting) {
            this.#waiting.delete(exchange);
            exchange.attempt.isRejected = isRejected;
            if (error) exchange.reject(error);
            else this.#pass(exchange);
        }
    }

    /** @param {Opening} opening @param {Error | number} outcome for how long to use plain HTTP, or an error that would also stop that */
    #failed(opening, outcome, isRejected = false) {
        if (!this.#race.includes(opening)) return;
        const [httpMs, error] = typeof outcome === 'number' ? [outcome] : [0, outcome];
        if (error && opening !== this.#race.at(-1)) return this.#drop(opening);
        // If only upgrades fail there, they become rarer.
        this.#useHttpFor(Math.max(httpMs, this.#httpWorks ? Math.min(2 * this.#httpForMs, AFTER_REFUSAL_MS) : 0));
        this.#endRace(error, isRejected);
    }

    /** @param {number} ms */
    #useHttpFor(ms) {
        [this.#httpForMs, this.#httpUntilMs, this.#httpWorks] = [ms, performance.now() + ms, false];
    }

    #open() {
        const { timeoutMs } = this.#settings;
        const { headers, proof } = upgrade();
        const line = { isSent: false, isRejected: false };
        const request = this.#pool.begin({ path: '/v1/channel', headers }, line);
        const credentials = (this.#credentials = this.#settings.credentials());
        const fail = (/** @type {Error | number} */ outcome) => this.#failed(opening, outcome, line.isRejected);
        const limitMs = Math.max(10_000, Math.min(timeoutMs, 60_000));
        const timer = setTimeout(() => fail(new Error(`no connection within ${limitMs} ms`)), limitMs).unref();
        /** @type {Opening} */
        const opening = { request, line, timer, elapsed: stopwatch() };
        this.#race.push(opening);
        // Plain HTTP gets the same failure with its explanation, or gets past a proxy that breaks upgrades.
        request.on('error', (error) => fail(line.isSent ? AFTER_FAILURE_MS : error));
        request.on('response', ({ statusCode: status = 0 }) => {
            fail(status >= 500 || status === 401 || status === 429 ? AFTER_FAILURE_MS : AFTER_REFUSAL_MS);
        });
        request.on('upgrade', (reply, socket, head) => {
            opening.socket = socket.setTimeout(0).setNoDelay();
            socket.unshift(head);
            const channel = new Channel(socket, credentials, timeoutMs);
            this.#all.add(channel);
            socket.on('close', () => {
                this.#all.delete(channel);
                fail(AFTER_FAILURE_MS);
            });
            clearTimeout(timer);
            opening.timer = setTimeout(fail, HELLO_MS, AFTER_REFUSAL_MS).unref();
            channel.onThin = () => (this.#thinUntilMs = performance.now() + ON_THIN_LINE_MS);
            channel.onDrain = () => this.#onDrain(channel);
            channel.onHello = () => this.#opened(opening, channel);
            if (reply.headers['sec-websocket-accept'] !== proof) fail(AFTER_REFUSAL_MS);
        });
        request.end();
    }

    /** @param {Opening} opening @param {Channel} channel */
    #opened(opening, channel) {
        if (!this.#race.includes(opening)) return;
        this.#drop(opening, true);
        this.current?.retire();
        this.current = channel;
        this.#useHttpFor(0);
        this.#endRace();
    }
}

exports.Channels = Channels;
