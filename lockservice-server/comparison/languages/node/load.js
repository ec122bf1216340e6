'use strict';
// The load generator for Node. The README of the comparison describes its input and output.

const { randomBytes } = require('node:crypto');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');

const INSTANCE_COUNT = 20;

/** This gives a watch the time to wait for the next change. */
const WATCH_PAUSE_MS = 10;

/** @typedef {{addresses: string[], authority?: string, certificate?: string, key?: string, service: string, leaseMs: number}} Target */
/**
 * @typedef {object} Client
 * @property {(name: string) => Promise<unknown>} lock
 * @property {(name: string, value: Buffer) => Promise<unknown>} write
 * @property {(name: string) => Promise<Buffer | null>} read
 * @property {(name: string, changed: (value: Buffer | null) => void) => Promise<unknown>} watch It begins with the current content.
 * @property {(instance: {id: string, address: string, port: number}) => Promise<unknown>} register
 * @property {() => Promise<unknown[]>} lookUp
 */
/** @typedef {() => Promise<unknown>} Operation */

const [system, addresses, authority, certificate, key] = process.argv.slice(2);
const target = { addresses: addresses.split(','), authority, certificate, key, service: 'node', leaseMs: 12_000 };
const client = (system === 'etcd' ? require('./etcd.js') : require('./lockservice.js')).connect(target);

/** @type {Promise<unknown> | undefined} */
let registered;

/** @param {{length: number} | null} result @param {number} length */
function expect(result, length) {
    if (result?.length !== length) throw new Error(`a result has the size ${result?.length} instead of ${length}`);
}

/** Returns the operation that one caller repeats on its own name. @param {string} workload @param {string} name @param {Buffer} value @returns {Promise<Operation>} */
async function prepare(workload, name, value) {
    switch (workload) {
        case 'lock':
            return () => client.lock(name);
        case 'write':
            return () => client.write(name, value);
        case 'read':
            await client.write(name, value);
            return async () => expect(await client.read(name), value.length);
        case 'watch': {
            await client.write(name, value);
            /** @type {PromiseWithResolvers<Buffer | null>} */
            let change = Promise.withResolvers();
            client.watch(name, (content) => change.resolve(content));
            await change.promise;
            return async () => {
                change = Promise.withResolvers();
                await client.write(name, value);
                expect(await change.promise, value.length);
            };
        }
        case 'lookup':
            await (registered ??= Promise.all(
                Array.from({ length: INSTANCE_COUNT }, (_, i) =>
                    client.register({ id: `instance-${i}`, address: '192.0.2.1', port: 8000 + i }),
                ),
            ));
            return async () => expect(await client.lookUp(), INSTANCE_COUNT);
    }
    throw new Error(`there is no workload ${workload}`);
}

/** @param {Operation[]} operations @param {number} ms @param {number} pauseMs */
async function measure(operations, ms, pauseMs) {
    const [started, cpuBefore] = [performance.now(), process.cpuUsage()];
    const nanosSince = (/** @type {number} */ begun) => Math.round((performance.now() - begun) * 1e6);
    /** @type {number[]} */
    const latencies = [];
    const repeat = async (/** @type {Operation} */ operation) => {
        do {
            const begun = performance.now();
            await operation();
            latencies.push(nanosSince(begun));
            if (pauseMs > 0) await sleep(pauseMs);
        } while (performance.now() - started < ms);
    };
    await Promise.all(operations.map(repeat));
    const cpu = process.cpuUsage(cpuBefore);
    console.log(`${nanosSince(started)} ${(cpu.user + cpu.system) * 1_000} ${latencies.join(' ')}`);
}

async function main() {
    /** @type {Map<string, Promise<Operation>>} */
    const prepared = new Map();
    for await (const line of createInterface(process.stdin)) {
        const [workload, callers, size, ms] = line.split(' ');
        const operations = Array.from({ length: Number(callers) }, (_, i) =>
            prepared.getOrInsertComputed(`node-${workload}-${size}-${i}`, (name) =>
                prepare(workload, name, randomBytes(Number(size))),
            ),
        );
        await measure(await Promise.all(operations), Number(ms), workload === 'watch' ? WATCH_PAUSE_MS : 0);
    }
    // The watches would keep the program running.
    process.exit();
}

main();
