'use strict';
// What programs call. Each lock and each registration has a session of its own, so that closing it undoes every
// request, also one that arrives late.

const { Cell, pathOf } = require('./cell.js');
const { changes } = require('./changes.js');
const { anyOf, backoffMs, pause, sharedController, stopwatch } = require('./clock.js');
const { LockServiceError, hasCode, withoutEffect } = require('./errors.js');
const { Session } = require('./session.js');
const { Settings } = require('./settings.js');
const { Work, lockOf } = require('./work.js');

/** @import * as Api from './index.d.ts' */

/** How often a registration looks for its entry. */
const CHECK_MS = 10_000;

/** A proxy that may compress marks the tag as weak. @param {Api.Reply} reply */
const versionIn = (reply) => String(reply.headers.etag).replace(/^W\//, '');

/** @param {unknown} error */
function nullIfMissing(error) {
    if (hasCode(error, 'no-such-node')) return null;
    throw error;
}

/** @param {Api.WriteOptions} options */
const conditions = ({ ifVersion, ifMissing, sequencer, key }) => ({
    ...(ifVersion !== undefined && { 'if-match': ifVersion }),
    ...(ifMissing && { 'if-none-match': '*' }),
    ...(sequencer !== undefined && { 'lockservice-sequencer': sequencer }),
    ...(key !== undefined && { 'idempotency-key': key }),
});

/** @param {string} service @param {string[]} tags */
function servicePath(service, tags) {
    const query = [tags].flat().map((tag) => `tag=${encodeURIComponent(tag)}`);
    return `/v1/services/${encodeURIComponent(service)}?${query.join('&')}`;
}

/** @implements {Api.Client} */
class Client {
    #cell;
    #closed = sharedController();
    /** The sessions that the cell may still have. @type {Set<Session>} */
    #sessions = new Set();
    /** The ends of the work that runs under locks. @type {Set<Promise<unknown>>} */
    #work = new Set();

    /** @param {Api.ClientOptions} options */
    constructor(options = {}) {
        this.#cell = new Cell(new Settings(options));
    }

    /**
     * Runs `call` with a signal that also aborts when the client is closed.
     * @template T @param {AbortSignal | undefined} given @param {(signal: AbortSignal) => Promise<T>} call
     */
    async #untilClosed(given, call) {
        const { signal, unlink } = anyOf(given, this.#closed.signal);
        try {
            signal.throwIfAborted();
            return await call(signal);
        } finally {
            unlink();
        }
    }

    /** @param {AbortSignal} signal */
    #open(signal, name = this.#cell.settings.name, isBackground = false) {
        return Session.open(this.#cell, this.#sessions, name, { signal, isBackground });
    }

    /** @type {Api.Client['lock']} */
    async lock(name, options = {}) {
        const acquired = await this.#acquire(name, options, false);
        return lockOf(acquired, acquired.session.signal);
    }

    /** @param {string} name @param {Api.LockOptions} options @param {boolean} isCandidate also waits for a cell that it has never reached */
    #acquire(name, { waitMs = Infinity, shared, note, lockDelayMs, signal: given }, isCandidate) {
        const path = pathOf('locks', name);
        const fields = { mode: shared ? 'shared' : 'exclusive', note, lockDelayMs };
        const elapsed = stopwatch();
        return this.#untilClosed(given, async (signal) => {
            /** @type {Session | undefined} */
            let session;
            for (let failures = 0; ;) {
                try {
                    if (!session || session.signal.aborted) {
                        session?.close(true);
                        session = await this.#open(signal);
                    }
                    const asking = session;
                    asking.wasGranted = false;
                    // The queue entry stays after this request, and a keep-alive brings the news of the grant.
                    const body = elapsed() < waitMs ? { ...fields, waitMs: 1, keepPlace: true } : fields;
                    const reply = await session.request('PUT', path, { body, signal });
                    session.setQueued(reply.status === 202);
                    if (reply.status !== 202) {
                        await session.rely(signal);
                        return { session, grant: reply.json };
                    }
                    await session.until(() => asking.wasGranted, waitMs - elapsed(), signal);
                } catch (error) {
                    const goesOn = (isCandidate || session) && elapsed() < waitMs && this.#cell.isTemporary(error);
                    if (!goesOn || signal.aborted) {
                        // A cell that has not answered must not keep the program running.
                        session?.close(!signal.aborted && hasCode(error, 'unavailable', 'outcome-unknown'));
                        signal.throwIfAborted();
                        throw withoutEffect(error);
                    }
                    if (hasCode(error, 'session-expired')) session?.close(true);
                    this.#cell.settings.log(`still waiting for ${name}: ${error}`);
                    await pause(backoffMs(++failures), [signal]);
                }
            }
        });
    }

    /** @template T @param {string} name @param {(lock: Api.Lock) => T | Promise<T>} work @param {Api.LockOptions} options */
    async withLock(name, work, options = {}) {
        return this.#hold(await this.#acquire(name, options, false), work, options.signal);
    }

    /** @template T @param {import('./work.js').Acquired} acquired @param {(lock: Api.Lock) => T | Promise<T>} work @param {AbortSignal | undefined} given */
    #hold(acquired, work, given, isLeader = false) {
        const running = new Work(acquired, isLeader).run(work, given);
        this.#work.add(running);
        return running.finally(() => this.#work.delete(running));
    }

    /** @type {Api.Client['elect']} */
    async elect(name, lead, { note, lockDelayMs, signal } = {}) {
        const isOver = () => signal?.aborted || this.#closed.signal.aborted;
        const standsAgain = async (/** @type {Api.Lock} */ lock) => {
            try {
                await lead(lock);
            } catch (error) {
                if (lock.isHeld()) throw error;
                if (error !== lock.signal.reason && Object(error).name !== 'AbortError') {
                    this.#cell.settings.log(`the former leader of ${name} has failed: ${error}`);
                }
            }
            return !lock.isHeld();
        };
        while (!isOver()) {
            const won = await this.#acquire(name, { note, lockDelayMs, signal }, true).catch((error) => {
                if (!isOver()) throw error;
            });
            if (!won || !(await this.#hold(won, standsAgain, signal, true))) return;
        }
    }

    /** @type {Api.Client['leader']} */
    async leader(name, { signal } = {}) {
        const reply = await this.request('GET', `${pathOf('locks', name)}?entries=1`, { signal }).catch(nullIfMissing);
        const holder = reply?.json.holders[0];
        return holder ? { client: holder.client, note: holder.note, token: holder.token } : null;
    }

    /** @type {Api.Client['session']} */
    session({ signal: given } = {}) {
        return this.#untilClosed(given, async (signal) => {
            const session = await this.#open(signal);
            await session.rely(signal).catch((error) => {
                session.close(true);
                throw error;
            });
            return session;
        });
    }

    /** @type {Api.Client['register']} */
    async register(service, { id, ...body }, { signal: given } = {}) {
        if (!id) throw new TypeError('give the instance an id');
        const path = `/v1/services/${encodeURIComponent(service)}/${encodeURIComponent(id)}`;
        const unwanted = new AbortController();
        /** @type {Session} */
        let session;
        const close = () => {
            unwanted.abort();
            return session.close();
        };
        const register = async (/** @type {AbortSignal} */ signal, isBackground = false) => {
            // With the same session name, a restarted program may replace its entry at once.
            session = await this.#open(signal, `${service}/${id}`, isBackground);
            session.atExit = close;
            await session.request('PUT', path, { body, signal, isBackground }).catch((error) => {
                session.close(true);
                throw error;
            });
        };
        await this.#untilClosed(given, register);
        // No event tells that a twin has replaced the entry, and has then taken it along.
        const isMissing = (/** @type {AbortSignal} */ signal) =>
            this.#cell.request('GET', path.replace('/v1/', '/v1/nodes/ls/local/'), { signal, isBackground: true }).then(
                () => false,
                (error) => hasCode(error, 'no-such-node'),
            );
        const keep = async (/** @type {AbortSignal} */ signal) => {
            for (let failures = 0; !signal.aborted;) {
                await pause(Math.min(this.#cell.settings.leaseMs, CHECK_MS), [signal, session.signal], true);
                if (signal.aborted || !(session.signal.aborted || (await isMissing(signal)))) continue;
                session.close(true);
                await pause(backoffMs(failures), [signal], true);
                try {
                    await register(signal, true);
                    failures = 0;
                } catch (error) {
                    if (!signal.aborted)
                        this.#cell.settings.log(`${service}/${id} is not registered again yet: ${error}`);
                    failures++;
                }
            }
        };
        this.#untilClosed(unwanted.signal, keep).catch(close);
        return { close };
    }

    /** @type {Api.Client['resolve']} */
    async resolve(service, { tags = [], signal } = {}) {
        return (await this.request('GET', servicePath(service, tags), { signal })).json.instances;
    }

    /** @type {Api.Client['follow']} */
    follow(service, { tags = [], signal } = {}) {
        const what = { name: service, path: servicePath(service, tags) };
        return changes(this.#cell, what, [signal, this.#closed.signal], (page) => page.json.instances);
    }

    /** @type {Api.Client['read']} */
    async read(name, { signal } = {}) {
        const reply = await this.request('GET', pathOf('files', name), { signal });
        return { content: reply.body, version: versionIn(reply) };
    }

    /** @type {Api.Client['write']} */
    async write(name, content, options = {}) {
        if (typeof content !== 'string' && !(content instanceof Uint8Array)) {
            throw new TypeError('give the content as a string or as bytes');
        }
        const path = `${pathOf('files', name)}?parents=true`;
        return versionIn(
            await this.request('PUT', path, {
                body: Buffer.from(content),
                headers: conditions(options),
                signal: options.signal,
            }),
        );
    }

    /** @type {Api.Client['delete']} */
    async delete(name, options = {}) {
        const request = { headers: conditions({ ...options, ifMissing: false }), signal: options.signal };
        return (await this.request('DELETE', pathOf('nodes', name), request).catch(nullIfMissing)) !== null;
    }

    /** @type {Api.Client['list']} */
    async list(directory, { signal } = {}) {
        const path = `${pathOf('nodes', directory)}?children=true`;
        const names = [];
        for (let after = ''; ;) {
            const page = await this.request('GET', path + after, { signal }).catch(nullIfMissing);
            if (!page) return [];
            for (const { name } of page.json.children) names.push(name.slice(name.lastIndexOf('/') + 1));
            if (!page.json.next) return names;
            after = `&after=${encodeURIComponent(page.json.next)}`;
        }
    }

    /** @type {Api.Client['watch']} */
    async *watch(name, { signal: given } = {}) {
        pathOf('files', name);
        const what = { name, path: `/v1/events?name=${encodeURIComponent(name)}` };
        yield* changes(this.#cell, what, [given, this.#closed.signal], (_, signal) =>
            this.read(name, { signal }).catch(nullIfMissing),
        );
    }

    /** @type {Api.Client['request']} */
    async request(method, path, { body, headers, waitMs, signal: given } = {}) {
        return this.#untilClosed(given, (signal) =>
            Session.request(this.#cell, this.#sessions, method, path, { body, headers, waitMs, signal }),
        );
    }

    /** @type {Api.Client['close']} */
    async close() {
        this.#closed.abort(new LockServiceError('closed', 'this client is closed'));
        const ends = [...this.#sessions].map((each) =>
            each.work ? each.work.stop('the client is closed') : each.close(),
        );
        const done = new AbortController();
        // The work itself may have called this, and would wait for its own end.
        const late = pause(this.#cell.settings.timeoutMs, [done.signal]);
        await Promise.race([Promise.allSettled([...ends, ...this.#work]), late]);
        done.abort();
        // If the work does not stop, the lease runs out.
        this.#sessions.forEach((each) => each.unkept.abort());
        this.#cell.closeIdle();
    }
}

module.exports = { Client };
