'use strict';
// The copy of a directory that a watch keeps.

const { pathOf } = require('./cell.js');
const { backoffMs, pause, stopwatch } = require('./clock.js');
const { LockServiceError, hasCode } = require('./errors.js');

/** @import { File } from './index.d.ts' */
/** @typedef {{name: string, kind: string, ephemeral: boolean, owner: string | null, length: number, instance: number, contentGeneration: number}} Stat */
/** @typedef {{name: string, type?: string, content?: string, contentBase64?: string}} Node An event or an entry of a list. */
/** @typedef {{revision: number, events: (Node & {revision: number, stat?: Stat})[]}} Page */

/** No event tells that a file has become unreadable, so the watch loads all files again. A large directory waits longer. */
const LOAD_MS = 60_000;
const LOAD_BYTES_A_MS = 10;

/** Events also show the names that are only locked, and the nodes of semaphores. @param {Stat} stat */
const isFile = ({ name, kind, ephemeral, owner, length }) =>
    kind === 'file' && !(ephemeral && !owner && (length === 0 || name.endsWith('/permits')));

/**
 * Loads all files once, and then takes their contents from the events.
 *
 * The pages of a load have different revisions, and an event lacks the content if its file has changed again. So the copy is a state of
 * the cell only when it has the events up to the last page, and a content for each file.
 */
class Directory {
    #cell;
    #name;
    #listPath;
    /** Null stands for a content that a later event brings. @type {Map<string, File | null>} */
    #files = new Map();
    /** The copy has the events up to this revision. It is 0 while the directory is missing. */
    #revision = 0;
    #loadedAt = 0;
    #hasBegun = false;
    #sinceLoadMs = stopwatch();
    #loadedBytes = 0;

    /** @param {import('./cell.js').Cell} cell @param {string} name */
    constructor(cell, name) {
        this.#cell = cell;
        this.#name = name;
        this.#listPath = `${pathOf('nodes', name)}?descendants=true&content=true`;
        this.eventsPath = `/v1/events?name=${encodeURIComponent(name)}&recursive=true&content=true`;
    }

    isLoadDue() {
        return this.#sinceLoadMs() >= Math.max(LOAD_MS, this.#loadedBytes / LOAD_BYTES_A_MS);
    }

    /** Takes a page of events, and resolves to the files. Only the first page of a watch has no events. @param {Page} page @param {AbortSignal} signal */
    async read(page, signal) {
        await (page.events.length > 0 ? this.#apply(page, signal) : this.#load(signal));
        const elapsed = stopwatch();
        for (let rounds = 0; this.#revision < this.#loadedAt || this.#lacksContent();) {
            if (elapsed() >= this.#cell.settings.timeoutMs) {
                throw new LockServiceError(
                    'unavailable',
                    `${this.#name} changes faster than the client can read; watch fewer files`,
                );
            }
            if (!(await this.#catchUp(signal))) await pause(backoffMs(++rounds), [signal]);
        }
        this.#hasBegun = true;
        return new Map(/** @type {[string, File][]} */ ([...this.#files]).sort(([a], [b]) => (a < b ? -1 : 1)));
    }

    #lacksContent() {
        return [...this.#files.values()].includes(null);
    }

    /** Resolves to null after a refusal with this code. @param {string} path @param {string} code @param {AbortSignal} signal */
    #get(path, code, signal) {
        return this.#cell
            .request('GET', path, { headers: { accept: 'application/json' }, signal })
            .catch((error) => (hasCode(error, code) ? null : Promise.reject(error)));
    }

    /** Resolves to whether there were further events. @param {AbortSignal} signal */
    async #catchUp(signal) {
        const reply = await this.#get(`${this.eventsPath}&since=${this.#revision}`, 'compacted', signal);
        await (reply ? this.#apply(reply.json, signal) : this.#load(signal));
        if (!reply || reply.json.events.length > 0) return Boolean(reply);
        // No event brings the content of a file that the client may no longer read.
        if (this.#revision >= this.#loadedAt && this.#lacksContent()) await this.#load(signal);
        return false;
    }

    /** @param {AbortSignal} signal */
    async #load(signal) {
        this.#files.clear();
        this.#revision = this.#loadedBytes = 0;
        this.#sinceLoadMs = stopwatch();
        for (let after = ''; ;) {
            const reply = await this.#get(this.#listPath + after, 'no-such-node', signal);
            if (!reply) {
                this.#revision = this.#loadedAt = 0;
                return this.#files.clear();
            }
            const { stat, descendants, next } = reply.json;
            this.#loadedBytes += reply.body.length;
            if (isFile(stat) && !this.#hasBegun) {
                throw new LockServiceError('not-a-directory', `${this.#name} is a file; use watch for it`);
            }
            this.#loadedAt = Number(reply.headers['lockservice-revision']);
            this.#revision ||= this.#loadedAt;
            for (const each of descendants) if (each.readable !== false) this.#put(each, each);
            if (!next) return;
            after = `&after=${encodeURIComponent(next)}`;
        }
    }

    /** @param {Page} page @param {AbortSignal} signal */
    async #apply(page, signal) {
        const events = page.events.filter((each) => each.revision > this.#revision && each.name);
        // Only a load shows what a change of ACLs has hidden or revealed.
        if (this.#revision === 0 || events.some((each) => each.type === 'acl-changed')) return this.#load(signal);
        for (const each of events) this.#put(each, each.stat);
        this.#revision = Math.max(this.#revision, page.revision);
    }

    /** @param {Node} node @param {Stat | undefined} stat */
    #put({ name: full, type, content, contentBase64 }, stat) {
        const name = full.split('/').slice(this.#name.split('/').length).join('/');
        if (!name || !stat || !isFile(stat) || type === 'node-deleted') return void this.#files.delete(name);
        const version = `"${stat.instance}.${stat.contentGeneration}"`;
        const text = content ?? contentBase64;
        if (text !== undefined) {
            this.#files.set(name, { content: Buffer.from(text, content === undefined ? 'base64' : 'utf8'), version });
        } else if (this.#files.get(name)?.version !== version) {
            this.#files.set(name, null);
        }
    }
}

exports.Directory = Directory;
