'use strict';
// What programs call. Each lock and each registration has a session of its own, so that closing it undoes every
// request, also one that arrives late.

const { Cell, pathOf } = require('./cell.js');
const { anyOf, backoffMs, pause, sharedController, stopwatch } = require('./clock.js');
const { LockServiceError, hasCode, withoutEffect } = require('./errors.js');
const { Session } = require('./session.js');
const { Settings } = require('./settings.js');

/** @import * as Api from './index.d.ts' */

/** A watch notices a replica that hangs after this time and one attempt. */
const POLL_MS = 5_000;

/** How often a registration looks for its entry. */
const CHECK_MS = 10_000;

/** A proxy that may compress marks the tag as weak. @param {Api.Reply} reply */
const versionIn = (reply) => String(reply.headers.etag).replace(/^W\//, '');

/** Work may wait only for the signal of its lock, and Node would take that for the end. @param {AbortSignal} signal */
async function keepRunningUntil(signal) {
    while (!signal.aborted) await pause(Infinity, [signal]);
}

/** @param {unknown} error */
function nullIfMissing(error) {
    if (hasCode(error, 'no-such-node')) return null;
    throw error;
}

/** @param {Session} session @param {{token: number, sequencer: string}} grant @param {AbortSignal} signal @returns {Api.Lock} */
const lockOf = (session, { token, sequencer }, signal) => ({
    token,
    sequencer,
    signal,
    isHeld: () => session.remainingMs() > 0 && !signal.aborted,
    remainingMs: () => session.remainingMs(),
    release: () => session.close(),
});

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
        const { session, grant } = await this.#acquire(name, options, false);
        return lockOf(session, grant, session.signal);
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

    /**
     * The lock stays until the work has stopped, also after `given` has aborted or the client was closed.
     * @template T @param {{session: Session, grant: {token: number, sequencer: string}}} acquired
     * @param {(lock: Api.Lock) => T | Promise<T>} work @param {AbortSignal | undefined} given
     */
    #hold({ session, grant }, work, given) {
        const { signal, unlink } = anyOf(session.signal, given);
        session.hasWork = true;
        keepRunningUntil(session.signal);
        const running = Promise.resolve(lockOf(session, grant, signal))
            .then(work)
            .finally(() => session.close().then(unlink));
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
            if (!won || !(await this.#hold(won, standsAgain, signal))) return;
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
        const query = [tags]
            .flat()
            .map((tag) => `tag=${encodeURIComponent(tag)}`)
            .join('&');
        return (await this.request('GET', `/v1/services/${encodeURIComponent(service)}?${query}`, { signal })).json
            .instances;
    }

    /** @type {Api.Client['read']} */
    async read(name, { signal } = {}) {
        const reply = await this.request('GET', pathOf('files', name), { signal });
        return { content: reply.body, version: versionIn(reply) };
    }

    /** @type {Api.Client['write']} */
    async write(name, content, { ifVersion, ifMissing, sequencer, key, signal } = {}) {
        const headers = {
            ...(ifVersion !== undefined && { 'if-match': ifVersion }),
            ...(ifMissing && { 'if-none-match': '*' }),
            ...(sequencer !== undefined && { 'lockservice-sequencer': sequencer }),
            ...(key !== undefined && { 'idempotency-key': key }),
        };
        if (typeof content !== 'string' && !(content instanceof Uint8Array)) {
            throw new TypeError('give the content as a string or as bytes');
        }
        const path = `${pathOf('files', name)}?parents=true`;
        return versionIn(await this.request('PUT', path, { body: Buffer.from(content), headers, signal }));
    }

    /** @type {Api.Client['watch']} */
    async *watch(name, { signal } = {}) {
        pathOf('files', name);
        const isOver = () => signal?.aborted || this.#closed.signal.aborted;
        /** @type {Api.File | null | undefined} */
        let seen;
        for (let query = '', data, failures = 0; !isOver();) {
            /** @type {Api.File | null | undefined} */
            let file = seen;
            try {
                const options = { headers: { accept: 'application/json' }, waitMs: query ? POLL_MS : 0, signal };
                const page = await this.request('GET', `/v1/events?name=${encodeURIComponent(name)}${query}`, options);
                if (query && page.headers['lockservice-data'] !== data) {
                    // The cell may have been created again, with new revisions.
                    query = '';
                    continue;
                }
                if (query) failures = 0;
                if (!query || page.json.events.length > 0) {
                    file = await this.read(name, { signal }).catch(nullIfMissing);
                }
                query = `&since=${page.json.revision}&waitMs=${POLL_MS}`;
                data = page.headers['lockservice-data'];
            } catch (error) {
                if (isOver()) return;
                if (!query && !(seen !== undefined && this.#cell.isTemporary(error))) throw error;
                this.#cell.settings.log(`the watch of ${name} begins again: ${error}`);
                query = '';
                await pause(backoffMs(++failures), [signal, this.#closed.signal]);
            }
            const isSame =
                file === seen || (file && seen && file.version === seen.version && file.content.equals(seen.content));
            if (!isSame) yield (seen = file ?? null);
        }
    }

    /** @type {Api.Client['request']} */
    request(method, path, { body, headers, waitMs, signal: given } = {}) {
        return this.#untilClosed(given, (signal) =>
            this.#cell.request(method.toUpperCase(), path, { body, headers, waitMs, signal }),
        );
    }

    /** @type {Api.Client['close']} */
    async close() {
        this.#closed.abort(new LockServiceError('closed', 'this client is closed'));
        const ends = [...this.#sessions].map((each) =>
            each.hasWork ? each.end('the client is closed') : each.close(),
        );
        const done = new AbortController();
        // The work itself may have called this, and would wait for its own end.
        const late = pause(this.#cell.settings.timeoutMs, [done.signal]);
        await Promise.race([Promise.allSettled([...ends, ...this.#work]), late]);
        done.abort();
        this.#cell.closeIdle();
    }
}

module.exports = { Client };
