// The differences between two contents of a file, line by line.

import {html, useMemo} from './html.js';
import Diff from './jsdiff.js';
import {bytes, count, plural} from './parts.js';
import {BOM, textOf} from './text.js';

/** How many unchanged lines stand before and after a change. */
const CONTEXT = 3;

/** More work or more text than this would freeze the page. */
const EFFORT = {maxEditLength: 2_000, timeout: 1_000};
const MAX_ROWS = 600;
const MAX_IN_A_BLOCK = 250;
const MAX_CHARACTERS = 500;

/** A line includes its end, so that a change of the end is a difference. */
const linesOf = text => text.match(/[^\n]*\n|[^\n]+/g) ?? [];

class LineDiff extends Diff {
    tokenize(text) {
        return linesOf(text);
    }

    join(lines) {
        return lines;
    }
}

/** How many lines or characters are the same at the beginning of both. */
function commonStart(one, other) {
    let same = 0;
    while (same < one.length && one[same] === other[same]) same++;
    return same;
}

/** Blocks like those of the library, with everything from the first to the last difference as one change. */
function roughBlocks(before, after) {
    const [old, now] = [linesOf(before), linesOf(after)];
    const head = commonStart(old, now);
    const tail = commonStart(old.slice(head).reverse(), now.slice(head).reverse());
    return [
        {value: old.slice(0, head)},
        {value: old.slice(head, old.length - tail), removed: true},
        {value: now.slice(head, now.length - tail), added: true},
        {value: old.slice(old.length - tail)},
    ].filter(block => block.value.length > 0);
}

/** A row is a `gap`, or a `line` with its `sign`, its numbers, and the `other` line that it replaces or that replaces it. */
function rowsOf(blocks) {
    const rows = [];
    let [old, now] = [1, 1];
    for (const [i, {value: lines, added, removed}] of blocks.entries()) {
        if (rows.length >= MAX_ROWS && (added || removed)) return [...rows, {gap: 'More differences follow. lockctl diff shows all of a saved file.'}];
        const others = blocks[added ? i - 1 : i + 1]?.value;
        const rowAt = at => ({line: lines[at], other: others?.[at], sign: added ? '+' : removed ? '−' : '', old: !added && old + at, now: !removed && now + at});
        const head = Math.min(lines.length, added || removed ? MAX_IN_A_BLOCK : i > 0 ? CONTEXT : 0);
        const tail = Math.max(head, added || removed || i === blocks.length - 1 ? lines.length : lines.length - CONTEXT);
        for (let at = 0; at < head; at++) rows.push(rowAt(at));
        if (tail > head) rows.push({gap: plural(tail - head, `${added ? 'more added' : removed ? 'more removed' : 'unchanged'} line`)});
        for (let at = tail; at < lines.length; at++) rows.push(rowAt(at));
        old += added ? 0 : lines.length;
        now += removed ? 0 : lines.length;
    }
    return rows;
}

/** Returns a function that names what cannot be seen of a line, as far as the two texts do not agree in it. */
function marksFor(before, after) {
    const isMixed = [/\r\n/, /(?<!\r)\n/].every(end => end.test(before) || end.test(after));
    const differs = has => before !== '' && after !== '' && has(before) !== has(after);
    const [showsBom, showsLastEnd] = [differs(text => text.startsWith(BOM)), differs(text => text.endsWith('\n'))];
    return line => [
        showsBom && line.startsWith(BOM) && 'byte-order mark',
        line.endsWith('\n') ? isMixed && (line.endsWith('\r\n') ? 'CRLF' : 'LF') : showsLastEnd && 'no newline at the end',
    ].filter(Boolean);
}

/** Of a long line, this is the part around its first difference from the other one. */
function excerpt({line, other = ''}) {
    const text = line.replace(/\r?\n$/, '').replaceAll('\r', '␍');
    const from = text.length > MAX_CHARACTERS ? Math.max(0, commonStart(line, other) - MAX_CHARACTERS / 5) : 0;
    return `${from > 0 ? '…' : ''}${text.slice(from, from + MAX_CHARACTERS)}${text.length > from + MAX_CHARACTERS ? '…' : ''}`;
}

function Row({row, marksOf}) {
    if (row.gap) return html`<div class="gap">${row.gap}</div>`;
    const Tag = {'+': 'ins', '−': 'del', '': 'span'}[row.sign];
    return html`<${Tag} class="line"><span aria-hidden="true">${row.old}</span><span aria-hidden="true">${row.now}</span><span>${row.sign}</span>
        <span><code>${excerpt(row)}</code>${row.sign && marksOf(row.line).map(mark => html`<small>${mark}</small>`)}</span><//>`;
}

function comparison(before, after) {
    if (before === after) return html`<p class="aside">${before === '' ? 'The file is empty.' : 'No line differs.'}</p>`;
    const exact = new LineDiff().diff(before, after, EFFORT);
    const blocks = exact ?? roughBlocks(before, after);
    const total = kind => count(blocks.filter(block => block[kind]).reduce((sum, block) => sum + block.value.length, 0));
    const marksOf = marksFor(before, after);
    return html`
        <p class="aside">Lines: ${total('removed')} removed, ${total('added')} added.
            ${!exact && ' The texts differ so much that some of these lines may be in both.'}</p>
        <div class="differences" role="group" aria-label="Differences" tabindex="0">
            ${rowsOf(blocks).map(row => html`<${Row} row=${row} marksOf=${marksOf} />`)}</div>`;
}

/** Each of `before` and `after` is a file with its content, or null for no file. */
export function Differences({before, after}) {
    const [old, now] = [before, after].map(file => (file ? textOf(file) : ''));
    const lines = useMemo(() => old !== null && now !== null && comparison(old, now), [old, now]);
    const size = file => (file ? bytes(file.length) : 'no file');
    return lines || html`<p class="aside">Binary content has no lines to compare. Before: ${size(before)}. After: ${size(after)}.</p>`;
}
