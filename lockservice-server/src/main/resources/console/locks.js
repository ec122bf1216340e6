// Locks: who holds them, and who waits.

import {html, useState} from './htm.js';
import {get, inUrl} from './api.js';
import {useLive, usePages} from './live.js';
import {Action, Badge, Filter, Lease, NameLink, Problem, count, duration, plural} from './parts.js';
import {Table} from './table.js';

export const Locks = ({name}) => (name ? html`<${Lock} name=${name} />` : html`<${List} />`);

const who = session => html`<a href=${`#/sessions/${session.session}`}>${session.client || session.session}</a>`;

/** A row for each holder, or one without a holder if sessions only wait. */
const rowsOf = lock => (lock.holders.length === 0 ? [{lock}] : lock.holders.map(holder => ({lock, holder})));

function List() {
    const [text, setText] = useState('');
    const pages = usePages();
    const {data, problem} = useLive(async signal => {
        const [locks, sessions] = await Promise.all([
            get(`v1/locks?limit=200${pages.query}`, signal), get('v1/sessions', signal)]);
        return {...locks, sessions: new Map(sessions.sessions.map(session => [session.session, session]))};
    }, 2_000, pages.query);
    const found = data && data.locks.flatMap(rowsOf).filter(({lock, holder}) =>
        [lock.name, holder?.client, holder?.note].some(each => each?.includes(text)));
    const sessionOfRow = ({holder}) => data.sessions.get(holder?.session);
    return html`
        <div class="title"><h1>Locks</h1><${Filter} label="Name, holder or note" value=${text} onChange=${setText} /></div>
        <${Problem} problem=${problem} />
        ${data && html`
            <${Table} label="Locks" keyOf=${({lock, holder}) => `${holder?.session} ${lock.name}`} rows=${found} pages=${pages} next=${data.next}
                empty=${text ? 'No lock here has that in its name, holder or note.' : 'Nobody holds a lock.'} columns=${[
                    ['Name', ({lock}) => html`<${NameLink} page="locks" name=${lock.name} />
                        ${lock.mode === 'shared' && html` <${Badge}>shared<//>`}`, 'wide', ({lock}) => lock.name],
                    ['Held by', ({holder}) => (holder ? who(holder) : 'nobody'), 'text', ({holder}) => holder?.client],
                    ['For', ({holder}) => holder && duration(holder.heldMs), 'number', ({holder}) => holder?.heldMs],
                    ['Lease left', row => row.holder && html`<${Lease} session=${sessionOfRow(row)} />`, '', row => sessionOfRow(row)?.remainingMs],
                    ['Note', ({holder}) => holder?.note, 'note', ({holder}) => holder?.note],
                    ['Waiting', ({lock}) => count(lock.waiters.length), 'number', ({lock}) => lock.waiters.length],
                ]} />`}`;
}

/** The session of a holder, if the user may look at it. */
async function sessionOf(holder, signal) {
    try {
        return await get(`v1/sessions/${holder.session}`, signal);
    } catch (problem) {
        if (problem.code) return undefined;
        throw problem;
    }
}

/** A file that was made for its lock is deleted when nobody holds the lock or waits for it. */
const GONE = {mode: 'free', holders: [], waiters: [], delayRemainingMs: 0, isGone: true};

async function look(name, signal) {
    try {
        return await get(`v1/locks${inUrl(name)}`, signal);
    } catch (problem) {
        if (problem.code === 'no-such-node') return GONE;
        throw problem;
    }
}

function Lock({name}) {
    const [released, setReleased] = useState();
    const {data: lock, problem, reload} = useLive(async signal => {
        const seen = await look(name, signal);
        const sessions = await Promise.all(seen.holders.map(holder => sessionOf(holder, signal)));
        return {...seen, holders: seen.holders.map((holder, i) => ({...holder, lease: sessions[i]}))};
    }, 1_000);
    const done = reply => {
        setReleased(reply.released);
        reload();
    };
    return html`
        <p class="trail"><a href="#/locks">Locks</a></p>
        <div class="title"><h1 class="name">${name}</h1>
            ${lock && lock.holders.length > 0 && html`
                <${Action} label="Release by force" title="Release this lock by force?" done=${done}
                    request=${['DELETE', `v1/locks${inUrl(name)}?force=true`]}>
                    <p>${lock.holders.map(holder => holder.client || holder.session).join(', ')} may still write for a moment
                        to what the lock protects.</p><//>`}
        </div>
        <p role="status">${released && html`<span class="note good">Released. It was held by
            ${' '}${released.map(holder => holder.client || holder.session).join(', ') || 'nobody'}.</span>`}</p>
        <${Problem} problem=${problem} />
        ${lock && html`
            <p class="lead">${lock.holders.length === 0 ? 'Nobody holds this lock.' : `Held in ${lock.mode} mode.`}
                ${lock.delayRemainingMs > 0 && ` Its last holder expired. The next one gets it in ${duration(lock.delayRemainingMs)}.`}</p>
            ${lock.holders.length > 0 && html`<${Table} label="Holders" keyOf=${each => each.session} rows=${lock.holders} columns=${[
                ['Held by', who, '', holder => holder.client],
                ['For', holder => duration(holder.heldMs), 'number', holder => holder.heldMs],
                ['Lease left', holder => html`<${Lease} session=${holder.lease} />`, '', holder => holder.lease?.remainingMs],
                ['Token', holder => count(holder.token), 'number', holder => holder.token],
                ['Note', holder => holder.note, 'note', holder => holder.note],
            ]} />`}
            <h2>Queue <${Badge}>${plural(lock.waiters.length, 'session')}<//></h2>
            <${Table} label="Queue" keyOf=${each => each.session} rows=${lock.waiters} empty="Nobody waits for it." columns=${[
                ['Session', who, '', waiter => waiter.client],
                ['Position', waiter => lock.waiters.indexOf(waiter) + 1, 'number'],
                ['Mode', waiter => waiter.mode],
                ['Waits for', waiter => duration(waiter.waitedMs), 'number', waiter => waiter.waitedMs],
            ]} />
            ${!lock.isGone && html`<p><a href=${`#/names${inUrl(name)}`}>Show the file</a></p>`}`}`;
}
