'use strict';
// Does what the shared scenarios say. Driver.java has the commands.

const { existsSync, readFileSync, rmSync } = require('node:fs');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { setFlagsFromString } = require('node:v8');
const { runInNewContext } = require('node:vm');
const { COUNT } = require('../lib/call.js');
const { Client, OutcomeUnknownError } = require('../lib/index.js');

const client = new Client({
    leaseMs: Number(process.argv[2]),
    timeoutMs: Number(process.argv[3]),
    discoverReplicas: process.env.DRIVER_DISCOVERS === '1',
    channel: process.env.DRIVER_HTTP !== '1',
    startInBackground: process.env.DRIVER_BACKGROUND === '1',
});
const ended = new AbortController();
const { signal } = ended;

/** @type {import('../lib/index.js').Lock} */
let held;
/** @type {import('../lib/index.js').Registration} */
let registration;
/** @type {string | undefined} */
let unknownKey;
/** @type {Map<string, AbortController>} */
const jobs = new Map();

/** @param {import('../lib/index.js').Lock} lock */
async function lead(lock) {
    held = lock;
    console.log(`leads ${lock.token} ${process.hrtime.bigint()}`);
    for (let now; (now = process.hrtime.bigint()) && lock.isHeld(); await sleep(50)) {
        console.log(`believes ${lock.token} ${now}`);
    }
    console.log(`stopped ${lock.token}`);
}

/** @param {unknown} [cause] */
const ownError = (cause) => Object.assign(new Error('a bad record', { cause }), { code: 'own' });

/**
 * The work under one hold. Part.java has its orders.
 * @param {string} name @param {string} part @param {import('../lib/index.js').Lock} lock
 */
async function obey(name, part, { token, sequencer, signal, state, stepDown }) {
    console.log(`${part} begins ${token}`);
    const file = `${part}.${token}`;
    for (let isTold = false; ; await sleep(50)) {
        if (!isTold && signal.aborted) {
            isTold = true;
            console.log(`${part} told ${token}`);
        }
        if (!existsSync(file)) continue;
        const [write, end] = readFileSync(file, 'utf8').split(' ');
        rmSync(file);
        try {
            if (write === 'state') {
                console.log(`${part} wrote ${token} ${state()}`);
            } else if (write !== '-') {
                const content = 'x'.repeat(write === 'flood' ? 2000 : 1);
                const version = await client.write(`${name}-data`, content, write === 'unfenced' ? {} : { sequencer });
                console.log(`${part} wrote ${token} ${version}`);
            }
        } catch (error) {
            console.log(`${part} wrote ${token} error ${Object(error).code}`);
            if (end === 'throw') throw error;
            if (end === 'wrap') throw ownError(error);
        }
        if (end === 'resign') stepDown();
        if (end === 'fail') throw ownError();
        if (end === 'return') return;
    }
}

/** @param {string} part @param {Promise<unknown>} call */
const play = (part, call) =>
    call.then(
        (result) => console.log(`${part} ended ${result ?? 'ok'}`),
        (error) => {
            if (error.cause?.code === 'own') console.log(`${part} cause own`);
            console.log(`${part} ended error ${error.code} ${error}`);
        },
    );

/** @type {Record<string, (...words: string[]) => unknown>} */
const commands = {
    async lock(name, waitMs) {
        held = await client.lock(name, { waitMs: waitMs ? Number(waitMs) : undefined });
        held.signal.addEventListener('abort', () => console.log('lost'));
        return held.token;
    },
    work: (name, end, looks) =>
        client.withLock(name, async (lock) => {
            console.log(`works ${name} ${lock.token}`);
            if (looks) lock.signal.addEventListener('abort', () => existsSync(end) || console.log(`told ${name}`));
            while (!existsSync(end)) await sleep(50);
        }),
    nest: (name, end) =>
        client.withLock(name, async ({ token }) => {
            console.log(`works ${name} ${token}`);
            while (!existsSync(end)) await sleep(50);
            await client.withLock(`${name}-inner`, ({ sequencer }) => client.write(`${name}-data`, '', { sequencer }));
        }),
    hold: (name, part, waitMs) =>
        play(
            part,
            client.withLock(name, (lock) => obey(name, part, lock), { waitMs: waitMs ? Number(waitMs) : undefined }),
        ),
    stand: (name, part, retry) =>
        play(
            part,
            client.elect(name, (lock) => obey(name, part, lock), { retryOnError: Boolean(retry) }),
        ),
    advertise(name, part, words) {
        const [instance, tag] = words.split(',');
        const [service, id] = instance.split('/');
        const advertise = instance === '-' ? registration : { service, id };
        return play(
            part,
            client.elect(name, (lock) => obey(name, part, lock), { advertise, tag, retryOnError: true }),
        );
    },
    once(name, part, words) {
        const given = Object.fromEntries(
            words
                .split(',')
                .map((each) => each.split('='))
                .map(([key, value]) => [key, Number(value)]),
        );
        const { signal } = jobs.getOrInsert(part, new AbortController());
        const work = (/** @type {import('../lib/index.js').JobRun} */ { tick, attempt, lock }) => {
            console.log(`${part} runs ${lock.token} ${tick} ${attempt} ${Date.now()}`);
            return obey(name, part, lock);
        };
        const options = {
            tick: given.tick,
            everyMs: given.every,
            maxAttempts: given.attempts,
            waitMs: given.wait,
            signal,
        };
        return play(part, client.once(name, work, options));
    },
    cancel: (part) => jobs.get(part)?.abort(Object.assign(new Error('enough'), { code: 'cancelled' })),
    async cycle(name, count) {
        for (let i = 0; i < Number(count); i++) await client.withLock(name, () => sleep(5));
    },
    async many(prefix, count) {
        const locks = await Promise.all(Array.from({ length: Number(count) }, (_, each) => client.lock(prefix + each)));
        locks.forEach((each) => each.signal.addEventListener('abort', () => console.log('lost')));
    },
    remaining: () => Math.floor(held.remainingMs()),
    release: () => held.release(),
    elect: (name) => client.elect(name, lead, { note: 'node', signal }),
    leader: async (name) => (await client.leader(name))?.note ?? '-',
    async fenced(name) {
        const { token, sequencer } = held;
        return `${token} ${await client.write(name, 'fenced', { sequencer })}`;
    },
    async register(service, id) {
        registration = await client.register(service, { id, address: '10.0.0.7', port: 8080, tags: [id] });
    },
    async checked(service, id, port) {
        const instance = { id, address: '127.0.0.1', port: Number(port), check: { http: `/${id}`, intervalMs: 500 } };
        registration = await client.register(service, instance, { down: 'starting' });
    },
    started: () => registration.started(),
    report: (status, reason) =>
        status === 'up' ? registration.reportUp() : registration[status === 'down' ? 'reportDown' : 'drain'](reason),
    deregister: () => registration.close(),
    async resolve(service, tag) {
        return `[${(await client.resolve(service, { tags: [tag] })).map((each) => `${each.id}@${each.address}:${each.port}`)}]`;
    },
    async follow(service) {
        for await (const all of client.follow(service, { signal }))
            all.forEach(({ id }) => console.log(`follows ${id}`));
    },
    async read(name) {
        const { content, version } = await client.read(name);
        return `${content} ${version}`;
    },
    async write(name, content, version) {
        const key = unknownKey;
        unknownKey = undefined;
        try {
            return await client.write(
                name,
                content,
                version === '-' ? { ifMissing: true, key } : { ifVersion: version, key },
            );
        } catch (error) {
            if (error instanceof OutcomeUnknownError) unknownKey = error.key;
            throw error;
        }
    },
    delete: (name, ifVersion) => client.delete(name, { ifVersion }),
    list: async (name) => `[${await client.list(name)}]`,
    async watch(name) {
        for await (const file of client.watch(name, { signal })) console.log(`seen ${file?.content ?? '-'}`);
    },
    async tree(name) {
        for await (const files of client.watchDirectory(name, { signal })) {
            const all = [...files].map(
                ([leaf, file]) => `${leaf}=${file.content.toString('hex', 0, 4)}@${file.version}`,
            );
            console.log(`files [${all}]`);
        }
    },
    async leaders(name) {
        for await (const leader of client.watchLeader(name, { signal })) console.log(`led by ${leader?.note ?? '-'}`);
    },
    ephemeral: async (path) => void (await (await client.session()).request('PUT', path, { body: Buffer.alloc(0) })),
    get: async (path) => (await client.request('GET', path)).body.toString().trim(),
    further: () => String(COUNT.attempts - COUNT.calls),
    heap() {
        setFlagsFromString('--expose-gc');
        runInNewContext('gc()');
        const { heapUsed, external } = process.memoryUsage();
        return heapUsed + external;
    },
    close: () => client.close(),
};

// The end of the input does not close the client, because a program must end and give its locks back without that.
createInterface(process.stdin)
    .on('close', () => ended.abort())
    .on('line', async (line) => {
        const [verb, ...words] = line.split('\t');
        try {
            console.log(`${verb}: ${(await commands[verb](...words)) ?? 'ok'}`);
        } catch (error) {
            console.log(`${verb}: error ${Object(error).code} ${error}`);
        }
    });
