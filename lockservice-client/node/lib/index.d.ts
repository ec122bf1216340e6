/// <reference types="node" />
import type { IncomingHttpHeaders } from 'node:http';

/** The options up to `tokenFile` default to the variables that lockctl reads, such as LOCKSERVICE_CELL. */
export interface ClientOptions {
    /** The addresses of the replicas, such as `https://lock-1:7301`. */
    cell?: string | string[] | undefined;
    /** The id of the only cell to use. The default is the first cell that serves the client. */
    cellId?: string | undefined;
    /** The file with the certificate of the CA that has signed those of the replicas. */
    authority?: string | undefined;
    /** The file of this program's own certificate. */
    certificate?: string | undefined;
    /** The file of its key. */
    key?: string | undefined;
    /** A bearer token. */
    token?: string | undefined;
    /** A file with a bearer token. A renewed token or certificate needs no restart. */
    tokenFile?: string | undefined;
    /** What operators see beside a lock. */
    name?: string | undefined;
    /** How long the cell keeps the locks of a silent program; by default 12,000. */
    leaseMs?: number | undefined;
    /** How long a call tries to reach the cell; by default 10,000. */
    timeoutMs?: number | undefined;
    /** With `false`, the client uses only the given addresses, such as that of a proxy: the first that serves. */
    discoverReplicas?: boolean | undefined;
    /** With `false`, all requests go by plain HTTP instead of over one WebSocket. Each waiting one then takes a connection. */
    channel?: boolean | undefined;
    /**
     * With `true`, the program can start during an outage. After a temporary error, `register` resolves and goes on in the
     * background, and watches and `follow` keep trying for their first value.
     */
    startInBackground?: boolean | undefined;
    /** Gets the failures that no call reports, and each gain and end of a leadership; by default `console.warn`. */
    log?: ((message: string) => void) | undefined;
}

export interface Abortable {
    /** Ends the call. It then rejects with the signal's reason, but `elect`, the watches and `follow` just end. */
    signal?: AbortSignal | undefined;
}

export interface ElectionOptions extends Abortable {
    /** A text that others can read, such as the address of a leader. */
    note?: string | undefined;
    /** Keeps the lock from others for this time if its holder goes silent. */
    lockDelayMs?: number | undefined;
    /** Only for `elect`: if the work fails, the program logs the error, hands over, pauses and queues again. */
    retryOnError?: boolean | undefined;
}

export interface LockOptions extends ElectionOptions {
    /** The call rejects with `lock-held` after this time. By default it waits without limit. */
    waitMs?: number | undefined;
    shared?: boolean | undefined;
}

export interface RequestOptions extends Abortable {
    /** Bytes are sent as they are, and anything else as JSON. */
    body?: unknown;
    headers?: Record<string, string> | undefined;
    /** The request's own `waitMs`, if it has one. */
    waitMs?: number | undefined;
}

export interface WriteOptions extends Abortable {
    /** Writes only if the file is still in this version. */
    ifVersion?: string | undefined;
    /** Writes only if there is no such file. */
    ifMissing?: boolean | undefined;
    /** Writes only if the cell still has the hold with this sequencer. */
    sequencer?: string | undefined;
    /** The key of an OutcomeUnknownError, to repeat its write. */
    key?: string | undefined;
}

/** A reply of the cell. */
export interface Reply {
    status: number;
    headers: IncomingHttpHeaders;
    body: Buffer;
    /** The parsed body, if that is JSON. */
    // eslint-disable-next-line @typescript-eslint/no-explicit-any -- Like the result of JSON.parse.
    json: any;
}

/** One hold of a lock. */
export interface Lock {
    /** Larger than that of every earlier hold. Send it to what the lock protects, which must refuse smaller ones. */
    readonly token: number;
    /** Proves this hold to the cell, see `write`. */
    readonly sequencer: string;
    /** Aborts when the lock may be lost, or is released, and when the work must stop. */
    readonly signal: AbortSignal;
    /**
     * For a step that an orderly stop should not cut short. It aborts at once when the lock may be lost, or is released.
     * After a stop it lasts for half the client's timeout in `elect`, and otherwise until `close` stops waiting.
     */
    readonly stepSignal: AbortSignal;
    /** Asks this machine's clock, so after a pause it knows sooner than the signal. Once it is false, it stays so. */
    isHeld(): boolean;
    /** Tells a graceful shutdown from a loss. While the state is `stopping`, the lock is still safe to use. */
    state(): 'held' | 'stopping' | 'lost' | 'released';
    /** For how long the lock is certainly held without another reply of the cell. */
    remainingMs(): number;
    /** Only in `elect`: aborts `signal`. When the callback has returned, the program hands over and queues again. */
    stepDown(): void;
    /** Never rejects. If the cell does not answer, the client tries on. */
    release(): Promise<void>;
}

/** A session that is kept alive in the background. It is lost for good when its lease may have run out. */
export interface Session {
    readonly id: string;
    /** Aborts when the session may be lost, or is closed. */
    readonly signal: AbortSignal;
    remainingMs(): number;
    /** Like `Client.request`, in this session. */
    request(method: string, path: string, options?: RequestOptions): Promise<Reply>;
    /** Ends the session, with its locks and ephemeral files. */
    close(): Promise<void>;
}

export interface Leader {
    client: string;
    note: string;
    token: number;
}

/** How the cell checks an instance. Give one of the first five fields. The HTTP API describes all. */
export interface Check {
    /** A path that must answer a GET with a status from 200 to 299, such as `/health`. */
    http?: string | undefined;
    https?: string | undefined;
    /** A service that gRPC's health protocol must report as serving; empty for the whole server. */
    grpc?: string | undefined;
    grpcs?: string | undefined;
    /** The port must accept a connection. */
    tcp?: boolean | undefined;
    headers?: Record<string, string> | undefined;
    /** By default that of the instance. */
    port?: number | undefined;
    intervalMs?: number | undefined;
    timeoutMs?: number | undefined;
    /** How many attempts in a row make the instance up, and how many make it down. */
    passes?: number | undefined;
    failures?: number | undefined;
}

/** A program that offers a service. */
export interface Instance {
    id: string;
    address: string;
    port: number;
    tags?: string[] | undefined;
    metadata?: Record<string, string> | undefined;
    /** Its share of the load; by default 1. */
    weight?: number | undefined;
    /** It gets traffic only while the cell's checks succeed. */
    check?: Check | undefined;
}

export interface RegisterOptions extends Abortable {
    /** With this reason, the instance gets no traffic before `reportUp`. */
    down?: string | undefined;
}

export interface Registration {
    /**
     * Resolves when the cell has registered the instance for the first time. Rejects with `closed` after a close, and with the cell's
     * refusal if it has refused the last attempt. The client tries on after a refusal, so you may ask again.
     */
    started(options?: Abortable): Promise<void>;
    /**
     * Reports that the instance should get traffic. That overrides neither its check nor an operator's drain.
     *
     * Resolves when the cell has the report. Rejects with `unavailable` after the client's timeout, or with the cell's refusal. The
     * client keeps the last report even then, or if the signal aborts, and sends it until the cell has it.
     */
    reportUp(options?: Abortable): Promise<void>;
    /** Reports that the instance does not work. See `reportUp`. */
    reportDown(reason: string, options?: Abortable): Promise<void>;
    /** Reports that the instance still works, but should get no new requests. See `reportUp`. */
    drain(reason: string, options?: Abortable): Promise<void>;
    /** Deregisters the instance. */
    close(): Promise<void>;
}

export interface File {
    content: Buffer;
    /** Pass it to `write` to compare and swap. */
    version: string;
}

/** A call has failed. */
export class LockServiceError extends Error {
    protected constructor();
    /** The cell's problem code, such as `lock-held`. `unavailable` says that the cell did not execute the call. */
    readonly code: string;
    /** All fields of the cell's problem. */
    readonly problem: Record<string, unknown>;
}

/** A write may have been executed. To find out, repeat it within a few minutes with this `key`. */
export class OutcomeUnknownError extends LockServiceError {
    private constructor();
    readonly key: string;
}

/** The way to a cell. It connects at its first call. */
export class Client {
    constructor(options?: ClientOptions);
    /** Waits for a lock, also through outages once the client has reached the cell. */
    lock(name: string, options?: LockOptions): Promise<Lock>;
    /**
     * Holds a lock while `work` runs. The signal of the options and `close` abort the lock's signal.
     * Rejects with `lock-lost` if the lock was lost and the work never noticed.
     */
    withLock<T>(name: string, work: (lock: Lock) => T | Promise<T>, options?: LockOptions): Promise<T>;
    /**
     * Calls `lead` each time this program becomes the leader. It must end soon after the lock's signal has aborted.
     * The candidacy ends with the signal of the options, with `close`, or if `lead` ends while it still leads.
     * But after a temporary error of the client, or any error with `retryOnError`, the program queues again.
     */
    elect(name: string, lead: (lock: Lock) => unknown, options?: ElectionOptions): Promise<void>;
    /** Who leads an election now. */
    leader(name: string, options?: Abortable): Promise<Leader | null>;
    /** Yields what `leader` resolves to, now and after each change. It may skip changes. */
    watchLeader(name: string, options?: Abortable): AsyncGenerator<Leader | null, void, void>;
    /** Opens a session for requests of your own, such as for ephemeral files. */
    session(options?: Abortable): Promise<Session>;
    /** Keeps an instance registered until you close the result, or the program ends. */
    register(service: string, instance: Instance, options?: RegisterOptions): Promise<Registration>;
    /** The instances that are up and have all these tags. */
    resolve(
        service: string,
        options?: Abortable & { tags?: string[] },
    ): Promise<(Instance & { tags: string[]; metadata: Record<string, string>; weight: number })[]>;
    /** Yields what `resolve` resolves to, now and after each change. It may skip changes. */
    follow(
        service: string,
        options?: Abortable & { tags?: string[] },
    ): AsyncGenerator<Awaited<ReturnType<Client['resolve']>>, void, void>;
    /** Reads a file, or rejects with `no-such-node`. */
    read(name: string, options?: Abortable): Promise<File>;
    /** Writes a file and the directories above it. Resolves to its version. */
    write(name: string, content: string | Uint8Array, options?: WriteOptions): Promise<string>;
    /** Deletes a file or an empty directory, and says whether there was one. */
    delete(name: string, options?: Omit<WriteOptions, 'ifMissing'>): Promise<boolean>;
    /** The names in a directory, without its own name before them. A missing directory has none. */
    list(directory: string, options?: Abortable): Promise<string[]>;
    /** Yields the file now and after each change, or null while it is missing. It may skip versions. */
    watch(name: string, options?: Abortable): AsyncGenerator<File | null, void, void>;
    /**
     * Yields all files below a directory by their relative names, now and after each change. It may skip changes. A missing directory has
     * no files. The changes of a transaction appear together. The client keeps all these files in memory, so do not change them.
     */
    watchDirectory(directory: string, options?: Abortable): AsyncGenerator<Map<string, File>, void, void>;
    /** Sends any request of the HTTP API, with retries. */
    request(method: string, path: string, options?: RequestOptions): Promise<Reply>;
    /**
     * Ends all locks, candidacies, registrations and watches. The work of `withLock` or `elect` is told as at a loss. It keeps its
     * lock, and can read and write, until it ends or the timeout is over. For half that time it can also take further locks, until it
     * has seen the stop. This call waits for that work. It does not wait for the work under a lock from `lock`, so stop
     * that first.
     */
    close(): Promise<void>;
}
