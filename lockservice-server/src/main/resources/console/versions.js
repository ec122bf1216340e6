// One change of a node, in the history or in the plan of a rollback.

import {html, useState} from './html.js';
import {getBytes, inUrl} from './api.js';
import {Content} from './content.js';
import {Differences} from './differences.js';
import {useOnce} from './live.js';
import {lastPart} from './nodes.js';
import {Badge, NameLink, Problem, count} from './parts.js';
import {fileOf} from './text.js';

/** How many changes a list shows at first. */
const FEW = 10;

const LEVELS = {created: 'good', create: 'good', written: 'main', update: 'main', deleted: 'bad', delete: 'bad'};

function Contents({name, from, to}) {
    const read = async (revision, signal) => (Number.isInteger(revision) ? fileOf(name, await getBytes(`v1/files${inUrl(name)}?revision=${revision}`, signal)) : null);
    const {data, problem} = useOnce(signal => Promise.all([read(from, signal), read(to, signal)]));
    if (!data) return problem?.isFinal ? html`<${Problem} problem=${problem} />` : html`<p class="aside">Loading…</p>`;
    const [before, after] = data;
    return from === undefined ? html`<p class="aside">The version before this one is not available.</p><${Content} node=${after} />`
        : html`<${Differences} before=${before} after=${after} />`;
}

/**
 * @param top the name that the list is about
 * @param what the cell's word for the change
 * @param from the revision at which the file has the old content; null if it has none, undefined if that cannot be read
 * @param to the same for the new content
 * @param children stand beside the name
 */
export function Change({top, name, kind, what, from, to, isOpen: isOpenAtFirst, hasLink, children}) {
    const [isOpen, setOpen] = useState(isOpenAtFirst);
    const title = html`<${Badge} level=${LEVELS[what]}>${what}<//> <span class="name">
        ${name === top ? lastPart(name) : name.slice(top.length + 1)}${kind === 'directory' && '/'}</span>`;
    const hasContents = kind === 'file' && [from, to].some(Number.isInteger);
    return html`<li>${hasContents ? html`
        <details open=${isOpen} onToggle=${event => setOpen(event.target.open)}><summary>${title}</summary>
            ${isOpen && html`<div class="lines"><${Contents} name=${name} from=${from} to=${to} />
                ${hasLink && html`<p><${NameLink} page="history" name=${name}>All versions of this file<//></p>`}</div>`}
        </details>` : html`<p>${title}</p>`}${children}</li>`;
}

/** A list that has `row(change, index)` for each of `changes`. An import can have hundreds. */
export function Changes({changes, row}) {
    const [isWhole, setWhole] = useState(false);
    return html`<ul class="changes">${changes.slice(0, isWhole ? undefined : FEW).map(row)}</ul>
        ${changes.length > FEW && html`<p><button type="button" onClick=${() => setWhole(!isWhole)}>
            ${isWhole ? 'Show fewer' : `Show all ${count(changes.length)}`}</button></p>`}`;
}
