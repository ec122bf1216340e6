'use strict';
// The connections to one address, and single attempts on them. The address may be a proxy with several replicas behind it.

const { suitsChannel } = require('./channel.js');
const { Channels } = require('./channels.js');
const { stopwatch } = require('./clock.js');
const { Pool } = require('./pool.js');

/** @typedef {import('./index.d.ts').Reply} Reply */
/** @typedef {(from: Replica, old: import('./channel.js').Channel) => void} OnDrain Runs when a replica asks the client to leave a channel. */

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
    const advice = reply.status >= 500 ? 'check that the proxy reaches the cell' : 'check the scheme (http or https)';
    throw new Error(`status ${reply.status} did not come from a replica; ${advice}`);
}

class Replica {
    #own;
    #pool;
    #channels;
    /** The time since it has served a call other than a stale read. */
    silenceMs = () => Infinity;
    /** When the attempt of that call was sent. */
    servedSentMs = -Infinity;
    /** Its place in this client's own order of equally near voters. */
    rank = Math.random();
    /** How many of the latest measurements in a row have found it far. */
    seemedFar = 0;

    /** @param {URL} address @param {import('./settings.js').Settings} settings @param {import('./own-cell.js').OwnCell} own @param {OnDrain} onDrain */
    constructor(address, settings, own, onDrain) {
        this.address = address;
        this.#own = own;
        this.#pool = new Pool(address, settings);
        this.#channels = settings.channel ? new Channels(settings, this.#pool, (old) => onDrain(this, old)) : undefined;
    }

    /** Also ends the attempts that have outlasted their calls. */
    close() {
        this.#channels?.close();
        this.#pool.close();
    }

    /**
     * Whether a new connection has not opened yet, even if this attempt was sent on an older connection.
     * @param {import('./attempt.js').Attempt} attempt
     */
    isConnecting(attempt) {
        return !attempt.isSent || this.#channels?.isOpening() === true;
    }

    latestChannel() {
        return this.#channels?.current;
    }

    leaveQueue() {
        this.#channels?.leaveQueue();
    }

    /** Lets further attempts use new connections. @param {boolean} isUrgent */
    reconnect(isUrgent) {
        this.#pool.turn++;
        this.#pool.closeIdle();
        this.#channels?.reconnect(isUrgent);
    }

    /**
     * The answer of another cell is like none.
     * @param {import('./attempt.js').Attempt} attempt @param {import('./channel.js').Request} request @param {number} limitMs
     */
    async send(attempt, request, limitMs) {
        const timer = setTimeout(() => attempt.abandon(), limitMs).unref();
        if (this.#own.id) request.headers[CELL_ID] ??= this.#own.id;
        const reply = parsed(await this.#exchange(attempt, request).finally(() => clearTimeout(timer)));
        attempt.code = reply.status >= 400 ? reply.json.code : '';
        attempt.isFinal = (reply.status < 500 && attempt.code !== 'rate-limited') || reply.status === 507;
        const named = String(reply.headers[CELL_ID] ?? '');
        const refusesId = attempt.code === 'wrong-cell-id';
        const isOwn = this.#own.accepts(this.address, named, reply.status, refusesId);
        // A new connection may lead to the own cell, and it has the renewed credentials.
        if (!isOwn || reply.status === 401) attempt.channel?.retire();
        else if (attempt.isFinal && !attempt.isStale) this.#served(attempt);
        if (isOwn) return reply;
        // An attempt from before the client knew an id has run there.
        attempt.isSent = !refusesId;
        throw new Error(
            refusesId ? `${reply.json.detail} (wrong-cell-id)` : `the other cell ${named} responded instead`,
        );
    }

    /** @param {import('./attempt.js').Attempt} attempt */
    #served(attempt) {
        [this.silenceMs, this.servedSentMs] = [stopwatch(), attempt.sentMs];
        this.#channels?.confirm(attempt.channel);
    }

    /** @param {import('./attempt.js').Attempt} attempt @param {import('./channel.js').Request} request @returns {Promise<Reply>} */
    #exchange(attempt, request) {
        return new Promise((resolve, reject) => {
            const exchange = { attempt, request, resolve, reject, byHttp: () => this.#pool.send(exchange) };
            if (this.#channels && suitsChannel(request)) this.#channels.send(exchange);
            else exchange.byHttp();
        });
    }
}

exports.CELL_ID = CELL_ID;
exports.Replica = Replica;
