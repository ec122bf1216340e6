'use strict';
// Watches of files, directories, leaders and services.

const { isDeepStrictEqual } = require('node:util');
const { anyOf, backoffMs, pause, spreadMs } = require('./clock.js');

/** A watch notices a replica that hangs soon after this time. */
const POLL_MS = 5_000;

/**
 * Polls `path` until the signal aborts or the client closes. Yields what `read` makes of its first page and of each page that tells of a change.
 * @template T @param {import('./sessions.js').Sessions} sessions @param {{name: string, path: string}} what @param {AbortSignal | undefined} given
 * @param {(page: import('./index.d.ts').Reply, signal: AbortSignal) => Promise<T> | T} read
 * @param {{copy?: (value: T) => T, isLoadDue?: () => boolean}} more
 */
async function* changes(sessions, { name, path }, given, read, { copy = structuredClone, isLoadDue } = {}) {
    sessions.closing.throwIfAborted();
    const { signal, unlink } = anyOf(given, sessions.closing);
    const headers = { accept: 'application/json' };
    const start = {};
    /** @type {T[] | undefined} */
    let seen;
    try {
        for (let query = '', data, failures = 0; !signal.aborted;) {
            const { cell } = sessions;
            /** @type {T[]} */
            let current = [];
            try {
                const timing = query ? { waitMs: POLL_MS, isPoll: true } : {};
                const page = await cell.request('GET', path + query, { headers, signal, ...timing });
                if (query && page.headers['lockservice-data'] !== data) {
                    // The cell may have been created again, with new revisions.
                    query = '';
                    continue;
                }
                if (query) failures = 0;
                if (!query || page.json.events?.length !== 0) current = [await read(page, signal)];
                query = isLoadDue?.() ? '' : `&since=${page.json.revision}`;
                data = page.headers['lockservice-data'];
            } catch (error) {
                if (signal.aborted) return;
                if (!query && !(seen ? cell.isTemporary(error) : sessions.starts.outlasts(start, error))) throw error;
                const state = seen ? 'is restarting' : 'has not started yet';
                if (!query || failures > 0) cell.settings.log(`the watch of ${name} ${state}: ${error}`);
                query = '';
                await pause(++failures === 1 ? spreadMs() : backoffMs(failures), [signal]);
            }
            // The program may change what it gets, for example sort it.
            const kept = current.map((each) => copy(each));
            if (current.length === 0 || isDeepStrictEqual(kept, seen)) continue;
            seen = kept;
            sessions.starts.end(start);
            yield current[0];
            // In a slow cell the next poll takes several changes at once, so that watches do not crowd out keep-alives.
            await pause(Math.min(2 * cell.detector.roundTripMs, POLL_MS), [signal]);
        }
    } finally {
        sessions.starts.end(start);
        unlink();
    }
}

module.exports = { changes };
