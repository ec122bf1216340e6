// A server with a lock for each request. RollingDeploymentsTest has its rules.

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'lockservice';

const client = new Client({ timeoutMs: 60_000 });

const pay = (order) =>
    client.withLock(`/ls/local/app/orders${order}`, async ({ token }) => {
        console.log(`pays ${order} with token ${token}`);
        while (order.startsWith('/slow') && !existsSync(process.argv[2])) await sleep(20);
        await client.withLock('/ls/local/app/ledger', ({ sequencer }) =>
            client.write('/ls/local/app/paid', order, { sequencer }),
        );
        return 200;
    });

const server = createServer(async ({ url }, reply) =>
    reply.writeHead(await pay(url).catch(() => 503), { connection: 'close' }).end(),
);
await once(server.listen(0, '127.0.0.1'), 'listening');
const { port } = server.address();
await client.register('payments', { id: String(port), address: '127.0.0.1', port });
process.on('SIGTERM', () => client.close().then(() => server.close()));
console.log(`listens on port ${port}`);
