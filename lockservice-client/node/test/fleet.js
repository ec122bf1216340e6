'use strict';
// Runs many programs of the ordinary day, each with a client of its own. Host.java has the commands.

const { createHash } = require('node:crypto');
const { once } = require('node:events');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { COUNT } = require('../lib/call.js');
const { Client } = require('../lib/index.js');

/** @typedef {Record<string, (name: string) => unknown>} Commands */

/** @type {Map<string, Commands>} */
const programs = new Map();

/** @param {unknown[]} words */
function say(...words) {
    console.log(words.join(' ').replaceAll('\n', ' '));
}

/**
 * @param {string} id
 * @param {string[]} settings
 * @returns {Commands}
 */
function open(id, [cell, authority, certificate, key, discovers]) {
    const files = authority ? { authority, certificate, key } : {};
    const client = new Client({
        cell,
        ...files,
        discoverReplicas: discovers === 'true',
        name: id,
        log: (line) => say(id, 'logs', line),
    });

    /**
     * Runs `work`, and again a second after it has ended.
     * @param {() => Promise<void>} work
     */
    async function keep(work) {
        for (; programs.has(id); await sleep(1000)) {
            await work().catch((error) => programs.has(id) && say(id, 'error', error));
        }
    }

    /**
     * @param {import('../lib/index.js').Lock} lock
     * @param {string} name
     */
    async function awaitLoss({ signal }, name) {
        if (!signal.aborted) await once(signal, 'abort');
        say(id, 'lost', name);
    }

    return {
        async hold(name) {
            const lock = await client.lock(name);
            void awaitLoss(lock, name);
            return lock.sequencer;
        },
        async register(service) {
            await client.register(service, { id, address: '127.0.0.1', port: 8080 });
        },
        campaign(name) {
            void keep(() =>
                client.elect(name, (lock) => {
                    say(id, 'leads', name);
                    return awaitLoss(lock, name);
                }),
            );
        },
        watch(name) {
            void keep(async () => {
                for await (const file of client.watch(name)) {
                    say(id, 'sees', name, file && createHash('sha256').update(file.content).digest('hex'));
                }
            });
        },
        follow(service) {
            void keep(async () => {
                for await (const instances of client.follow(service)) {
                    say(id, 'sees', service, ...instances.map((each) => each.id));
                }
            });
        },
        read: async (name) => (await client.read(name)).content,
        list: async (directory) => (await client.list(directory)).length,
        lock: (name) => client.withLock(name, (lock) => lock.token),
        get: async (path) => (await client.request('GET', path)).body,
        close() {
            programs.delete(id);
            return client.close();
        },
    };
}

/** @param {string[]} words */
async function run([id, command, ...rest]) {
    try {
        if (command === 'count') {
            say(id, 'done', COUNT.calls, COUNT.attempts);
        } else if (command === 'open') {
            programs.set(id, open(id, rest));
            say(id, 'done');
        } else {
            say(id, 'done', await /** @type {Commands} */ (programs.get(id))[command](rest[0]));
        }
    } catch (error) {
        say(id, 'failed', error);
    }
}

createInterface({ input: process.stdin })
    .on('line', (line) => void run(line.split('\t')))
    .on('close', () => process.exit());
