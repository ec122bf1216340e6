'use strict';
// index.d.ts describes what programs can use.

const { Client } = require('./client.js');
const { LockServiceError, OutcomeUnknownError } = require('./errors.js');

module.exports = { Client, LockServiceError, OutcomeUnknownError };
