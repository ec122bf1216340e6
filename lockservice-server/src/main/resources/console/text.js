// The content of a file as text. A browser's text field knows only LF and hides a byte-order mark, so these functions keep both.

export const BOM = '\uFEFF';

export const encode = text => new TextEncoder().encode(text);

/** The bytes of a node that was read with its content. */
export const bytesOf = node => (node.contentBase64 === undefined ? encode(node.content ?? '')
    : Uint8Array.from(atob(node.contentBase64), character => character.charCodeAt(0)));

/** A file with these bytes, in the form of such a node. */
export function fileOf(name, bytes) {
    try {
        return {name, length: bytes.length, content: new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes)};
    } catch {
        return {name, length: bytes.length, contentBase64: btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))};
    }
}

/** The text of such a node, or null if it is not UTF-8 or has control characters. */
export const textOf = node => (node.contentBase64 !== undefined || /[\x00-\x08\x0e-\x1f]/.test(node.content ?? '') ? null
    : node.content ?? '');

/** Why a text field would change bytes of the node that the user has not touched, or null if it would not. */
export function whyNotEditable(node) {
    const text = textOf(node);
    if (text === null) return 'is not text in UTF-8';
    return /\r(?!\n)/.test(text) ? 'has a CR without an LF' : null;
}

/** What a text field shows of `text`. */
export const shown = text => text.slice(text.startsWith(BOM) ? 1 : 0).replaceAll('\r\n', '\n');

function lineEnds(text) {
    const crlf = text.split('\r\n').length - 1;
    return {crlf, lf: text.split('\n').length - 1 - crlf};
}

/** The end that most lines have. */
export function usualLineEnd(text) {
    const {crlf, lf} = lineEnds(text);
    return crlf > lf ? '\r\n' : '\n';
}

/** What the user cannot see of a text, in a few words each. */
export function traitsOf(text) {
    const {crlf, lf} = lineEnds(text);
    return [text.startsWith(BOM) && 'byte-order mark', crlf > 0 && (lf > 0 ? 'CRLF and LF' : 'CRLF')].filter(Boolean);
}

/** Changes `text` so that a field shows `typed`. All before and after the change stays, and new lines end with `lineEnd`. */
export function edited(text, typed, lineEnd) {
    const before = shown(text);
    const most = Math.min(before.length, typed.length);
    let head = 0;
    while (head < most && before[head] === typed[head]) head++;
    let tail = 0;
    while (head + tail < most && before.at(-1 - tail) === typed.at(-1 - tail)) tail++;
    const inText = offset => {
        let at = text.startsWith(BOM) ? 1 : 0;
        for (let i = 0; i < offset; i++) at += text.startsWith('\r\n', at) ? 2 : 1;
        return at;
    };
    const middle = typed.slice(head, typed.length - tail).replaceAll('\n', lineEnd);
    return text.slice(0, inText(head)) + middle + text.slice(inText(before.length - tail));
}
