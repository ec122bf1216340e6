'use strict';
// Remembers the IP addresses of hosts, so that a silent name server costs no lock. All clients of a process share them.

const dns = require('node:dns/promises');
const { setTimeout } = require('node:timers/promises');
const { LATE_MS } = require('./detector.js');

/** @typedef {import('node:dns').LookupAddress[]} Found */

/** The list is empty if a host has not resolved yet. @type {Map<string, Found>} */
const last = new Map();

/** Node has few threads for lookups, so a host takes one at most. @type {Map<string, Promise<Found>>} */
const running = new Map();

/** @param {string} host */
function ask(host) {
    let answer = running.get(host);
    if (!answer) {
        answer = dns.lookup(host, { all: true }).finally(() => running.delete(host));
        answer.then(
            (found) => last.set(host, found),
            () => last.set(host, last.get(host) ?? []),
        );
        running.set(host, answer);
    }
    return answer;
}

/** Returns the host's last addresses if the name server fails or is late. @param {string} host */
function lookUp(host) {
    const known = last.get(host);
    if (!known?.length) return ask(host);
    const answer = ask(host).catch((error) => (error.code === 'ENOTFOUND' ? Promise.reject(error) : known));
    return Promise.race([answer, setTimeout(LATE_MS, known, { ref: false })]);
}

/** @param {URL} address */
const hostOf = (address) => address.hostname.replace(/[[\]]/g, '');

let preparing = Promise.resolve();

/** Looks up a host before a failover needs it. A lookup keeps the program running, so it may end between two. @param {URL} address */
function prepare(address) {
    const host = hostOf(address);
    if (last.has(host)) return;
    last.set(host, []);
    preparing = preparing.then(async () => {
        await setTimeout(10, undefined, { ref: false });
        await Promise.allSettled([ask(host)]);
    });
}

/** The options for a connection. `turn` says with which of the host's IP addresses it begins. @param {URL} address */
function wayTo(address, turn = 0) {
    /** @type {import('node:net').LookupFunction} */
    const lookup = (host, { all }, done) => {
        lookUp(host).then(
            (found) => {
                const turned = found.map((_, i) => found[(turn + i) % found.length]);
                done(null, all ? turned : turned[0].address, turned[0].family);
            },
            (error) => done(error, ''),
        );
    };
    const port = Number(address.port || (address.protocol === 'https:' ? 443 : 80));
    // A program may disable this option globally, but the first address of localhost is often the wrong address.
    return { host: hostOf(address), port, lookup, autoSelectFamily: true };
}

module.exports = { prepare, wayTo };
