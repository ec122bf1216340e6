'use strict';
// What a call can reject with.

class LockServiceError extends Error {
    /** @param {string} code @param {string} detail @param {{problem?: Record<string, unknown>, cause?: unknown}} more */
    constructor(code, detail, { problem = {}, cause } = {}) {
        super(`${detail} (${code})${cause instanceof Error ? `: ${cause.message}` : ''}`, cause ? { cause } : {});
        this.name = new.target.name;
        this.code = code;
        this.problem = problem;
    }
}

class OutcomeUnknownError extends LockServiceError {
    /** @param {string} key @param {unknown} cause */
    constructor(key, cause) {
        super('outcome-unknown', 'the write may have been executed', { cause });
        this.key = key;
    }
}

/** @param {unknown} cause */
const unavailable = (cause) => new LockServiceError('unavailable', 'the cell did not execute the request', { cause });

const closed = () => new LockServiceError('closed', 'this client is closed');

/** @param {unknown} error @param {string[]} codes */
const hasCode = (error, ...codes) => error instanceof LockServiceError && codes.includes(error.code);

/** For a write whose session is closed after a failure, which undoes the write. @param {unknown} error */
function withoutEffect(error) {
    if (!(error instanceof OutcomeUnknownError)) return error;
    return hasCode(error.cause, 'unauthenticated') ? error.cause : unavailable(error.cause);
}

/**
 * Replaces the cell's advice in a refusal with this code. That follows the last semicolon, and is for users of HTTP.
 * @param {unknown} error @param {string} code @param {string} advice
 */
function advised(error, code, advice) {
    if (!(error instanceof LockServiceError) || error.code !== code) return error;
    const { problem } = error;
    return new LockServiceError(code, `${String(problem.detail).replace(/; [^;]*$/, '')}; ${advice}`, { problem });
}

/** Explains the response of a replica that does not have the requested route. @param {unknown} error @param {string} purpose */
const advisedToUpgrade = (error, purpose) =>
    advised(error, 'not-found', `the cell may be too old to ${purpose}, so upgrade all its replicas`);

exports.LockServiceError = LockServiceError;
exports.OutcomeUnknownError = OutcomeUnknownError;
exports.advised = advised;
exports.advisedToUpgrade = advisedToUpgrade;
exports.closed = closed;
exports.hasCode = hasCode;
exports.unavailable = unavailable;
exports.withoutEffect = withoutEffect;
