// Sessions: programs that are connected, and what they hold.

import {html, useState} from './htm.js';
import {get} from './api.js';
import {useLive, usePages} from './live.js';
import {Action, Filter, Lease, NameLink, Problem, duration} from './parts.js';
import {Table} from './table.js';

export const Sessions = ({name}) => (name ? html`<${Session} id=${name.slice(1)} />` : html`<${List} />`);

const metadata = session => Object.entries(session.metadata).map(([key, value]) => `${key}=${value}`).join(', ');

/** The cell has none for callers without credentials, and for sessions from before it had strict ACLs. */
const principal = session => session.principal || '–';

function List() {
    const [text, setText] = useState('');
    const pages = usePages();
    const {data, problem} = useLive(signal => get(`v1/sessions?limit=200${pages.query}`, signal), 2_000, pages.query);
    const found = data && data.sessions.filter(session =>
        [session.client, session.principal || '', session.session, metadata(session)].some(each => each.includes(text)))
        // The cell's order is that of the random ids.
        .sort((a, b) => a.client.localeCompare(b.client));
    return html`
        <div class="title"><h1>Sessions</h1><${Filter} label="Client, principal, id, metadata" value=${text} onChange=${setText} /></div>
        <${Problem} problem=${problem} />
        ${data && html`
            <${Table} label="Sessions" keyOf=${session => session.session} rows=${found} pages=${pages} next=${data.next}
                empty=${text ? 'No session here has that in its client, principal, id or metadata.' : 'No program has a session.'} columns=${[
                    ['Client', session => html`<a href=${`#/sessions/${session.session}`}>${session.client || 'without a name'}</a>`, '',
                        session => session.client],
                    ['Principal', principal, '', session => session.principal],
                    ['Id', session => html`<span class="name">${session.session}</span>`, 'wide'],
                    ['Lease left', session => html`<${Lease} session=${session} />`, '', session => session.remainingMs],
                    ['Lease', session => duration(session.leaseMs), 'number', session => session.leaseMs],
                    ['Metadata', metadata, 'note', metadata],
                ]} />`}`;
}

const names = (page, list, nothing) => (list.length === 0 ? html`<p class="empty">${nothing}</p>`
    : html`<ul class="names">${list.map(name => html`<li key=${name}><${NameLink} page=${page} name=${name} /></li>`)}</ul>`);

function Session({id}) {
    const [isEnded, setEnded] = useState(false);
    const {data: session, problem} = useLive(signal => get(`v1/sessions/${id}`, signal), 1_000);
    const isGone = isEnded || (problem && problem.code === 'session-expired');
    return html`
        <p class="trail"><a href="#/sessions">Sessions</a></p>
        <div class="title"><h1>${(session && session.client) || 'Session'}</h1>
            ${session && !isGone && html`
                <${Action} label="End session" title="End this session?" done=${() => setEnded(true)}
                    request=${['DELETE', `v1/sessions/${id}`]}>
                    <p>Its locks are released and its ephemeral files deleted.</p><//>`}
        </div>
        <p class="lead name">${id}</p>
        <p role="status">${isGone && html`<span class="note warn">This session has ended.</span>`}</p>
        ${!isGone && html`<${Problem} problem=${problem} />`}
        ${session && !isGone && html`
            <div class="pair">
                <section class="card"><h2>Session</h2><dl class="facts">
                    <dt>Principal</dt><dd>${principal(session)}</dd>
                    <dt>Lease left</dt><dd><${Lease} session=${session} /></dd>
                    <dt>Lease</dt><dd>${duration(session.leaseMs)}</dd>
                    ${Object.entries(session.metadata).map(([key, value]) => html`<dt>${key}</dt><dd>${value}</dd>`)}
                </dl></section>
                <section class="card"><h2>Holds</h2>${names('locks', session.locks.map(lock => lock.name), 'It holds no lock.')}</section>
                <section class="card"><h2>Waits for</h2>${names('locks', session.waiting, 'It waits for no lock.')}</section>
                <section class="card"><h2>Ephemeral files</h2>${names('names', session.ephemerals, 'It has no ephemeral file.')}</section>
                <section class="card"><h2>Open nodes</h2>${names('names',
                    session.handles.map(handle => handle.name), 'It has no handle.')}</section>
            </div>`}`;
}
