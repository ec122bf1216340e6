// Files and directories: what is in them, and who may do what.

import {html} from './htm.js';
import {get, getRaw, inUrl} from './api.js';
import {useLive, usePages} from './live.js';
import {Badge, NameLink, Pages, Problem, Table, bytes, count} from './parts.js';

const RIGHTS = [['read', 'Read'], ['write', 'Write, lock'], ['change', 'Change ACLs']];

/** More than this is not shown, because it would slow the browser down. */
const MOST_SHOWN = 64 << 10;

const lastPart = name => name.slice(name.lastIndexOf('/') + 1);

export function Names({cell, name}) {
    const shown = name || `/ls/${cell.cell}`;
    const {data: node, problem} = useLive(signal => get(`v1/nodes${inUrl(shown)}`, signal), 2_000);
    return html`
        <h1>Names</h1>
        <${Trail} name=${shown} />
        <${Problem} problem=${problem} />
        ${node && (node.kind === 'directory' ? html`<${Children} name=${shown} />` : html`<${Content} node=${node} />`)}
        ${node && html`<div class="pair"><${Facts} node=${node} /><${Rights} cell=${cell} name=${shown} /></div>`}`;
}

/** The directories above a name, each a link. `/ls` itself is not a node. */
function Trail({name}) {
    const parts = name.split('/');
    return html`<nav class="trail" aria-label="Directories">${parts.slice(2).map((part, i) => {
        const path = parts.slice(0, i + 3).join('/');
        return html`<${NameLink} page="names" name=${path}>${i === 0 ? `/ls/${part}` : part}<//>`;
    })}</nav>`;
}

function Children({name}) {
    const pages = usePages();
    const {data, problem} = useLive(
        signal => get(`v1/nodes${inUrl(name)}?children=true&limit=200${pages.query}`, signal), 2_000, pages.query);
    if (!data) return html`<${Problem} problem=${problem} />`;
    return html`
        <${Table} label=${`In ${name}`} keyOf=${each => each.name} rows=${data.children}
            empty="This directory is empty." columns=${[
                ['Name', each => html`<${NameLink} page="names" name=${each.name}>
                    ${lastPart(each.name)}${each.kind === 'directory' ? '/' : ''}<//>`, 'wide'],
                ['Kind', each => html`${each.kind}${each.ephemeral && html` <${Badge}>ephemeral<//>`}`],
                ['Size', each => (each.kind === 'directory' ? `${count(each.childCount)} inside` : bytes(each.length)), 'number'],
                ['Changed at revision', each => count(each.modifiedRevision), 'number'],
            ]} />
        <${Pages} pages=${pages} next=${data.next} />`;
}

/** What the bytes are: `[kind, text]`. */
function read(content) {
    let text;
    try {
        text = new TextDecoder('utf-8', {fatal: true}).decode(content);
    } catch {
        return ['binary', hex(content)];
    }
    try {
        const value = JSON.parse(text);
        if (value !== null && typeof value === 'object') return ['JSON', JSON.stringify(value, null, 2)];
    } catch {
        // Not JSON, so it is shown as it is.
    }
    // eslint-disable-next-line no-control-regex
    return /[\x00-\x08\x0e-\x1f]/.test(text) ? ['binary', hex(content)] : ['text', text];
}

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

function Content({node}) {
    const version = `${node.instance}.${node.contentGeneration}`;
    const {data, problem} = useLive(async signal => new Uint8Array(
        await (await getRaw(`v1/files${inUrl(node.name)}`, signal)).arrayBuffer()), 60_000, version);
    if (!data) return html`<${Problem} problem=${problem} />`;
    if (data.length === 0) return html`<p class="empty">This file is empty.</p>`;
    const [kind, text] = read(data.subarray(0, MOST_SHOWN));
    return html`
        <section class="card content" aria-label="Content">
            <h2>Content</h2><${Badge}>${kind}<//>
            ${data.length > MOST_SHOWN && html`<p class="quiet">The first ${bytes(MOST_SHOWN)} of ${bytes(data.length)}</p>`}
            <pre tabindex="0" aria-label="Content">${text}</pre>
        </section>`;
}

const Facts = ({node}) => html`
    <section class="card"><h2>Stat</h2><dl class="facts">
        <dt>Kind</dt><dd>${node.ephemeral ? 'ephemeral ' : ''}${node.kind}</dd>
        ${node.owner && html`<dt>Session</dt><dd><a class="name" href=${`#/sessions/${node.owner}`}>${node.owner}</a></dd>`}
        ${node.kind === 'file' && html`<dt>Length</dt><dd>${bytes(node.length)}</dd>
            <dt>Version</dt><dd>${node.instance}.${node.contentGeneration}</dd>
            <dt>Checksum</dt><dd class="name">${node.checksum}</dd>`}
        <dt>Created</dt><dd>at revision ${count(node.createdRevision)}</dd>
        <dt>Changed</dt><dd>at revision ${count(node.modifiedRevision)}</dd>
        <dt>Lock</dt><dd><a href=${`#/locks${inUrl(node.name)}`}>show the lock</a></dd>
    </dl></section>`;

/** Who has a right for which the node names no ACL. */
function withoutAcl(cell, right, name) {
    if (!cell.closed || !cell.identities || right === 'read') return 'everybody';
    if (/^\/ls\/[^/]+\/acl(\/|$)/.test(name)) return 'operators';
    if (right === 'write') return 'everybody';
    return /^\/ls\/[^/]+(\/services)?$/.test(name) ? 'operators' : 'operators and its creator';
}

/** In a closed cell, `a,b` stands for both ACLs. */
const AclLinks = ({cell, acls}) => (cell.closed ? acls.split(',') : [acls]).map((acl, i) => html`${i > 0 && ', '}<${NameLink}
    page="names" name=${`/ls/${cell.cell}/acl/${acl.trim()}`}>${acl}<//>`);

function Rights({cell, name}) {
    const {data, problem} = useLive(async signal => {
        const {principal} = await get('v1/whoami', signal);
        return get(`v1/acls${inUrl(name)}?principal=${encodeURIComponent(principal)}`, signal);
    }, 10_000);
    return html`
        <section class="card"><h2>Who may</h2>
            <${Problem} problem=${problem} />
            ${data && html`<dl class="facts">${RIGHTS.map(([right, title]) => html`
                <dt>${title}</dt>
                <dd>${data[right].acl === null ? withoutAcl(cell, right, name) : html`<${AclLinks} cell=${cell} acls=${data[right].acl} />`}
                    ${!data[right].granted && html` <${Badge} level="warn">not you<//>`}</dd>`)}
            </dl>`}
        </section>`;
}
