'use strict';
// The messages of a channel, by RFC 6455. Node's built-in WebSocket does not accept a client certificate.

const { createHash, randomBytes, randomFillSync } = require('node:crypto');

const ACCEPT_SUFFIX = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
const [TEXT, CLOSE, PING, PONG] = [1, 8, 9, 10];
const [FINAL_BIT, MASK_BIT, LONG_LENGTH] = [0x80, 0x80, 126];

/** The status 1000. */
const NORMAL_CLOSURE = Buffer.from([0x03, 0xe8]);

/** @type {Buffer} */
const EMPTY = Buffer.alloc(0);

const LARGEST_MESSAGE = 32_768;
const NO_CHANNEL = 'the peer violated the protocol; check the proxy, or set channel: false';

/** One call of the random generator draws many masks. */
const masks = Buffer.alloc(4_096);
let maskOffset = 0;

function nextMask() {
    if (maskOffset === 0) randomFillSync(masks);
    const mask = masks.subarray(maskOffset, maskOffset + 4);
    maskOffset = (maskOffset + 4) % masks.length;
    return mask;
}

/** Joins two buffers, without a copy if the first is empty. @param {Buffer} first @param {Buffer} second */
const joined = (first, second) => (first.length === 0 ? second : Buffer.concat([first, second]));

/** The headers that ask for a channel, and the proof with which the other side agrees. */
function upgrade() {
    const key = randomBytes(16).toString('base64');
    const headers = {
        connection: 'Upgrade',
        upgrade: 'websocket',
        'sec-websocket-version': '13',
        'sec-websocket-protocol': 'lockservice.v1',
        'sec-websocket-key': key,
        'lockservice-notices': 'drain',
        'lockservice-chunks': 'binary',
    };
    return { headers, proof: createHash('sha1').update(`${key}${ACCEPT_SUFFIX}`).digest('base64') };
}

class Frames {
    #socket;
    #unread = EMPTY;
    #message = EMPTY;

    /** @param {import('node:net').Socket} socket */
    constructor(socket) {
        this.#socket = socket;
    }

    /** @param {Buffer} payload */
    send(payload, kind = TEXT) {
        const [{ length }, mask] = [payload, nextMask()];
        const size = length < LONG_LENGTH ? [MASK_BIT | length] : [MASK_BIT | LONG_LENGTH, length >> 8, length & 0xff];
        const frame = Buffer.concat([Buffer.from([FINAL_BIT | kind, ...size]), mask, payload]);
        for (let i = 0, start = frame.length - length; i < length; i++) frame[start + i] ^= mask[i % 4];
        this.#socket.write(frame);
        // The first frame leaves at once. The further frames of this tick share one system call.
        if (!this.#socket.writableCorked) {
            this.#socket.cork();
            process.nextTick(() => this.#socket.uncork());
        }
    }

    /** Sends a Close frame, which also answers one from the other side, and ends the connection. A frozen replica does not delay that. */
    close() {
        if (this.#socket.writable) this.send(NORMAL_CLOSURE, CLOSE);
        this.#socket.uncork();
        this.#socket.destroy();
    }

    /** Whether a message has come in part. */
    isInMessage() {
        return this.#unread.length + this.#message.length > 0;
    }

    /** Yields the messages that these bytes complete, and answers pings. Throws at the end. @param {Buffer} bytes */
    *read(bytes) {
        this.#unread = joined(this.#unread, bytes);
        while (this.#unread.length >= 2) {
            const [first, length] = this.#unread;
            if (length > LONG_LENGTH || this.#message.length > LARGEST_MESSAGE) throw new Error(NO_CHANNEL);
            const start = length < LONG_LENGTH ? 2 : 4;
            if (this.#unread.length < start) return;
            const end = start + (length < LONG_LENGTH ? length : this.#unread.readUInt16BE(2));
            if (this.#unread.length < end) return;
            const [kind, payload] = [first & ~FINAL_BIT, this.#unread.subarray(start, end)];
            this.#unread = this.#unread.subarray(end);
            if (kind === CLOSE) throw new Error(JSON.stringify(payload.subarray(2).toString()));
            if (kind === PING) this.send(payload, PONG);
            if (kind > CLOSE) continue;
            this.#message = joined(this.#message, payload);
            if (first & FINAL_BIT) {
                // The reader may ask isInMessage while it handles this one.
                const whole = this.#message;
                this.#message = EMPTY;
                yield whole;
            }
        }
    }
}

exports.Frames = Frames;
exports.LARGEST_MESSAGE = LARGEST_MESSAGE;
exports.upgrade = upgrade;
