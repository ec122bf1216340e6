'use strict';
// The operations of the load generator on etcd.

const { readFileSync } = require('node:fs');
const { Etcd3 } = require('etcd3');

const DIRECTORY = '/languages/';

/** @param {import('./load.js').Target} target @returns {import('./load.js').Client} */
exports.connect = ({ addresses, authority, certificate = '', key = '', service, leaseMs }) => {
    const tls = authority && {
        credentials: {
            rootCertificate: readFileSync(authority),
            certChain: readFileSync(certificate),
            privateKey: readFileSync(key),
        },
        // Node does not accept an IP address as the name of a TLS server.
        grpcOptions: { 'grpc.ssl_target_name_override': 'localhost' },
    };
    const etcd = new Etcd3({ hosts: addresses, ...tls });
    const instances = `/services/${service}/`;
    return {
        async lock(name) {
            const lock = etcd.lock(DIRECTORY + name).ttl(leaseMs / 1_000);
            await lock.acquire();
            await lock.release();
        },
        write: (name, value) =>
            etcd
                .put(DIRECTORY + name)
                .value(value)
                .exec(),
        read: (name) => etcd.get(DIRECTORY + name).buffer(),
        async watch(name, changed) {
            const { kvs, header } = await etcd.get(DIRECTORY + name).exec();
            const next = String(BigInt(header.revision) + 1n);
            const watcher = await etcd
                .watch()
                .key(DIRECTORY + name)
                .startRevision(next)
                .create();
            watcher.on('put', ({ value }) => changed(value));
            changed(kvs[0].value);
        },
        register: (instance) =>
            etcd
                .put(instances + instance.id)
                .value(JSON.stringify(instance))
                .exec(),
        lookUp: async () => Object.values(await etcd.getAll().prefix(instances).json()),
    };
};
