'use strict';
// The operations of the load generator on a cell.

const { Client } = require('../../../../lockservice-client/node/lib/index.js');

const DIRECTORY = '/ls/local/languages/';

/** @param {import('./load.js').Target} target @returns {import('./load.js').Client} */
exports.connect = ({ addresses, service, ...options }) => {
    const cell = new Client({ cell: addresses, ...options });
    return {
        lock: async (name) => (await cell.lock(DIRECTORY + name)).release(),
        write: (name, value) => cell.write(DIRECTORY + name, value),
        read: async (name) => (await cell.read(DIRECTORY + name)).content,
        async watch(name, changed) {
            for await (const file of cell.watch(DIRECTORY + name)) changed(file && file.content);
        },
        register: (instance) => cell.register(service, instance),
        lookUp: () => cell.resolve(service),
    };
};
