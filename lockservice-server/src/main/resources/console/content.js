// The content of a file, to look at.

import {html, useMemo} from './html.js';
import {indented} from './json.js';
import {Badge, bytes} from './parts.js';
import {Fault, faultOf, formatOf} from './syntax.js';
import {bytesOf, shown, textOf, traitsOf} from './text.js';

/** More characters or bytes than this are not shown, because they would slow the browser down. */
const MAX_SHOWN = 64 << 10;

/** Aliases can make a small file of YAML very slow to read. Only the editor checks such a file, so that a look never hangs the tab. */
const ALIAS = /(^|[\s[{,:?])\*\S/;

/** Lines of 16 bytes: where they are, their values, and the characters that they stand for. */
function hex(content) {
    const lines = [];
    for (let at = 0; at < content.length; at += 16) {
        const line = Array.from(content.subarray(at, at + 16));
        const values = line.map(value => value.toString(16).padStart(2, '0')).join(' ');
        const text = line.map(value => (value >= 32 && value < 127 ? String.fromCharCode(value) : '.')).join('');
        lines.push(`${at.toString(16).padStart(6, '0')}  ${values.padEnd(47)}  ${text}`);
    }
    return lines.join('\n');
}

function viewOf(node, isWhole) {
    const stored = textOf(node);
    if (stored === null) {
        return {traits: ['binary'], text: hex(bytesOf(node).subarray(0, MAX_SHOWN)), isCut: node.length > MAX_SHOWN};
    }
    const plain = shown(stored);
    const format = formatOf(node.name, plain);
    const fault = format === 'YAML' && ALIAS.test(plain) ? null : faultOf(format, plain);
    const text = format === 'JSON' && !fault && !plain.trim().includes('\n') ? indented(plain) : plain;
    const traits = [text === plain ? format : 'JSON, indented here', ...traitsOf(stored)];
    const isCut = !isWhole && text.length > MAX_SHOWN;
    return {traits, fault, text: isCut ? text.slice(0, MAX_SHOWN) : text, isCut};
}

/** `node` is a file that was read with its content. `isWhole` shows all of a long text. */
export function Content({node, title = 'Content', isWhole}) {
    const {traits, fault, text, isCut} = useMemo(() => viewOf(node, isWhole), [node.name, node.content, node.contentBase64]);
    if (node.length === 0) return html`<p class="empty">This file is empty.</p>`;
    return html`
        <section class="card content" aria-label=${title}>
            <div class="title"><h2>${title}</h2>${traits.map(trait => html`<${Badge}>${trait}<//>`)}</div>
            ${fault && html`<div class="note warn lines"><${Fault} fault=${fault} /></div>`}
            ${isCut && html`<p class="quiet">Only the beginning of ${bytes(node.length)} is shown.</p>`}
            <pre tabindex="0" aria-label=${title}>${text}</pre>
        </section>`;
}
