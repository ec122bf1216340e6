'use strict';
// Keeps the list of the cell's replicas up to date, and the client at its preferred replica.

const { pause, spreadMs, stopwatch } = require('./clock.js');
const { prepare } = require('./names.js');
const { LATE_MS } = require('./detector.js');
const { Spreader } = require('./spread.js');

const POLL_MS = 20_000;
const RETURN_MS = 5_000;

/** A program that ends sooner never asks. */
const PAUSE_MS = 1_000;

/** An older cell has no list. */
const REFUSED_MS = 60_000;

/**
 * Ends with the client's calls, or when the program has dropped `owner` without a close.
 * @param {import('./cell.js').Cell} cell @param {WeakRef<object>} owner
 */
async function discover(cell, owner) {
    const order = new Spreader();
    for (let query = '', pauseMs = PAUSE_MS; ;) {
        await pause(pauseMs, [cell.refusing], true);
        if (cell.refusing.aborted || !owner.deref()) return;
        cell.settings.addresses.forEach(prepare);
        const [elapsed, waitMs] = [stopwatch(), query ? POLL_MS : 0];
        // A connection that is being made keeps the program running, so the search for a replica is short.
        const timing = { leftMs: () => waitMs + cell.answerMs() - elapsed(), waitMs, isPoll: waitMs > 0 };
        try {
            const { json } = await cell.request('GET', `/v1/cell/replicas${query}`, { ...timing, isBackground: true });
            cell.members.update(json.replicas);
            await (json.observerCount ? goBack(cell) : spread(cell, order));
            query = `?known=${encodeURIComponent(json.tag)}`;
            pauseMs = 100;
        } catch (error) {
            query = '';
            pauseMs = spreadMs() + (cell.isTemporary(error) ? PAUSE_MS : REFUSED_MS);
        }
    }
}

/** Takes the place of `discover` in a client without discovery. @type {typeof discover} */
async function keepReturning(cell, owner) {
    while (cell.members.usable.length > 1) {
        await pause(RETURN_MS, [cell.refusing], true);
        if (cell.refusing.aborted || !owner.deref()) return;
        cell.settings.addresses.forEach(prepare);
        await goBack(cell);
    }
}

/** Returns to the first given address that serves, because the others may be far, or meant for other clients. @param {import('./cell.js').Cell} cell */
async function goBack(cell) {
    for (const at of cell.members.preferredTo(cell.current)) {
        if (await moveTo(cell, at)) return;
    }
}

/** Moves to the first near voter in this client's own order. A move costs a handshake, so it spares a slow cell. @param {import('./cell.js').Cell} cell @param {Spreader} order */
async function spread(cell, order) {
    const { current, members } = cell;
    for (const at of order.preferredTo(current, members.usable)) {
        // A client that was given a proxy does not trade it for a replica, or the other way round.
        const isWorthIt = members.lists(at) === members.lists(current) && cell.detector.roundTripMs < LATE_MS;
        if (isWorthIt && (await order.isNear(at, current)) && (await moveTo(cell, at))) return;
    }
}

/** Lets new calls begin at this replica, if it serves. @param {import('./cell.js').Cell} cell @param {import('./replica.js').Replica} at */
async function moveTo(cell, at) {
    const serves = await cell
        .request('GET', '/v1/cell/replicas', { at, isBackground: true })
        .then(Boolean, () => false);
    if (serves) cell.leave(at, () => false);
    return serves;
}

module.exports = { discover, keepReturning };
