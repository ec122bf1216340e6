'use strict';
// Keeps the list of the cell's replicas up to date, and the client at its preferred replica.

const { pause, spreadMs, stopwatch } = require('./clock.js');
const { prepare } = require('./names.js');
const { LATE_MS } = require('./detector.js');
const { Spreader } = require('./spread.js');

/** @typedef {import('./cell.js').Cell} Cell */
/** @typedef {import('./replica.js').Replica} Replica */

const POLL_MS = 20_000;
const RETURN_MS = 5_000;

/** A program that ends sooner never asks. */
const PAUSE_MS = 1_000;

/** An older cell has no list. */
const REFUSED_MS = 60_000;

/**
 * Ends with the client's calls, or when the program has dropped `owner` without a close.
 * @param {Cell} cell @param {WeakRef<object>} owner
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
            cell.members.spreads = !json.observerCount;
            await (cell.members.spreads ? spread(cell, order) : goBack(cell));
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

/** Returns to the first given address that serves, because the others may be far, or meant for other clients. @param {Cell} cell */
async function goBack(cell) {
    for (const at of cell.members.preferredTo(cell.current)) {
        if (await moveTo(cell, at)) return;
    }
}

/** Moves to the first near voter in this client's own order. A move costs a handshake, so it spares a slow cell. @param {Cell} cell @param {Spreader} order */
async function spread(cell, order) {
    const { current, members } = cell;
    for (const at of order.preferredTo(current, members.usable)) {
        // A client that was given a proxy does not trade it for a replica, or the other way round.
        const isWorthIt = members.lists(at) === members.lists(current) && cell.detector.roundTripMs < LATE_MS;
        if (isWorthIt && (await order.isNear(at, current)) && (await moveTo(cell, at))) return;
    }
}

/** Lets new calls begin at this replica, if it serves. The old channel closes when its calls have ended. @param {Cell} cell @param {Replica} at */
async function moveTo(cell, at) {
    if (!(await serves(cell, at))) return false;
    const previous = cell.current;
    cell.leave(at, () => false);
    if (previous !== at) previous.latestChannel()?.retire();
    return true;
}

/** Opens a connection to this replica, if there is none, and tries it. @param {Cell} cell @param {Replica} at */
function serves(cell, at) {
    return cell.request('GET', '/v1/cell/replicas', { at, isBackground: true }).then(Boolean, () => false);
}

/**
 * Moves the calls off the channel of a replica that shuts down, once another connection serves.
 * @param {Cell} cell @param {Replica} from @param {import('./channel.js').Channel} old
 */
async function leaveDraining(cell, from, old) {
    /** @type {Replica | undefined} */
    let next = cell.current;
    if (next.latestChannel() === old) {
        const checks = cell.members.checkNew();
        next = await successorOf(cell, from);
        if (!next && checks.length > 0) {
            await pause(LATE_MS, [cell.refusing], true);
            next = await successorOf(cell, from);
        }
        checks.forEach((end) => end());
    }
    // The sooner the replica has stopped, the sooner it is back.
    if (!next) return old.close('the replica is stopping');
    cell.leave(next, ({ waitMs, channel }) => waitMs > 0 && channel === old);
    old.retire();
}

/** The first address that serves. If `from` may be a proxy, a new connection to it comes first. @param {Cell} cell @param {Replica} from */
async function successorOf(cell, from) {
    const others = cell.members.usable.filter((each) => each !== from);
    if (cell.members.spreads) others.sort((a, b) => a.seemedFar - b.seemedFar || a.rank - b.rank);
    if (!cell.members.lists(from)) {
        from.reconnect(true);
        others.unshift(from);
    }
    for (const each of others) if (await serves(cell, each)) return each;
    return undefined;
}

module.exports = { discover, keepReturning, leaveDraining };
