// The instances of one service, the worst first, and their drains.

import {html, useMemo, useState} from './htm.js';
import {get} from './api.js';
import {useLive} from './live.js';
import {Badge, Confirmation, Filter, NameLink, Outcome, Problem, count, hostAndPort} from './parts.js';
import {Condition, STATUSES, hasText} from './statuses.js';
import {LongTable} from './table.js';

/** Revisions start again when a cell is recreated, so an older list is read again in any case. */
const TRUSTED_MS = 60_000;

const ORDER = ['down', 'draining', 'absent', 'up'];

/** Returns `known` if the service has not changed, because thousands of instances are too many to load every few seconds. */
async function read(path, known, signal) {
    if (known && !known.isStale && Date.now() - known.readAt < TRUSTED_MS) {
        // If this fails, the request below finds out why.
        const news = await get(`${path}?status=any&changes=true&since=${known.revision}`, signal).catch(() => ({}));
        if (news.changed && news.changed.length + news.removed.length === 0) return known;
    }
    return {...await get(`${path}?status=any`, signal), readAt: Date.now()};
}

const absent = id => ({id, status: 'absent', drained: true, tags: [], reason: 'stays drained if it registers again'});
const isAbsent = instance => instance.status === 'absent';

function rowsOf({instances, absentDrains}, search) {
    const texts = each => (isAbsent(each) ? [each.id] : [each.id, hostAndPort(each.address, each.port), ...each.tags]);
    return [...instances, ...absentDrains.map(absent)]
        .filter(each => texts(each).some(text => hasText(text, search)))
        .sort((a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status));
}

function Summary({instances}) {
    const counts = Object.fromEntries(STATUSES.map(({status}) => [status, instances.filter(each => each.status === status).length]));
    return html`<p class="summary"><${Condition} counts=${counts} />
        <span class="quiet">${STATUSES.map(({status}) => `${count(counts[status])} ${status}`).join(', ')}</span></p>`;
}

const Status = ({instance: {status, reason}}) => html`
    <${Badge} level=${STATUSES.find(each => each.status === status)?.level}>${status}<//>
    ${reason && html` <span class="reason">${reason}</span>`}`;

function details({check, weight, metadata}) {
    return [
        check && `check ${check.http || check.https || 'TCP'}`,
        weight !== 1 && `weight ${weight}`,
        ...Object.entries(metadata).map(([key, value]) => `${key}=${value}`),
    ].filter(Boolean).join(', ');
}

const columnsOf = directory => [
    ['Instance', each => (isAbsent(each) ? html`<span class="name">${each.id}</span>`
        : html`<${NameLink} page="names" name=${`${directory}/${each.id}`}>${each.id}<//>`), 'text', each => each.id],
    ['Status', each => html`<${Status} instance=${each} />`, 'wide text', each => ORDER.indexOf(each.status)],
    ['Address', each => !isAbsent(each) && html`<span class="name">${hostAndPort(each.address, each.port)}</span>`, 'address',
        each => (isAbsent(each) ? null : hostAndPort(each.address, each.port))],
    ['Tags', each => each.tags.map(tag => html`<${Badge}>${tag}<//> `), 'tags'],
    ['Details', each => !isAbsent(each) && details(each), 'note brief'],
];

const actionOn = instance => (instance.drained ? 'Undo drain' : 'Drain');

/** `instance` is as it was when the user chose it, so that the question does not change while the user types. */
function Drain({path, instance, isLastUp, done, closed}) {
    const drain = `${path}/${encodeURIComponent(instance.id)}/drain`;
    if (instance.drained) {
        return html`<${Confirmation} isHarmless label=${actionOn(instance)} title=${`Undo the drain of ${instance.id}?`}
            request=${['DELETE', drain]} done=${() => done(`The drain of ${instance.id} is undone.`)} closed=${closed}>
            <p>It gets traffic again whenever it is registered and up.</p><//>`;
    }
    return html`<${Confirmation} label=${actionOn(instance)} title=${`Drain ${instance.id}?`}
        request=${['PUT', drain, {}]} done=${() => done(`${instance.id} is drained.`)} closed=${closed}>
        <p>It gets no traffic until you undo this, also if it restarts. This page shows your reason.</p>
        ${isLastUp && html`<p class="note warn">No other instance is up. Callers will find none.</p>`}<//>`;
}

export function Service({cell, service, search, onSearch}) {
    const path = `v1/services/${encodeURIComponent(service)}`;
    const {data, problem, reload} = useLive(signal => read(path, data, signal), 2_000);
    const {data: user} = useLive(signal => get('v1/whoami', signal), 30_000);
    const rows = useMemo(() => (data ? rowsOf(data, search) : []), [data, search]);
    // The dialog is not part of a row, because rows move and vanish while the user types.
    const [chosen, setChosen] = useState();
    const [outcome, setOutcome] = useState();
    const done = text => {
        setOutcome(text);
        reload();
    };
    const action = ['Action', each => html`<button type="button" aria-label=${`${actionOn(each)}: ${each.id}`}
        onClick=${() => setChosen(each)}>${actionOn(each)}</button>`, 'number action'];
    return html`
        <p class="trail"><a href="#/services">Services</a></p>
        <div class="title"><h1>${service}</h1><${Filter} label="Instance, tag or address" value=${search} onChange=${onSearch} /></div>
        ${outcome && html`<${Outcome} text=${outcome} />`}
        <${Problem} problem=${problem} />
        ${data && html`
            <${Summary} instances=${data.instances} />
            ${user && !user.operator && html`<p class="quiet">Only operators can drain an instance or undo a drain,
                ${' '}and ${user.principal} is not one. Ask an operator, or log in as one.</p>`}
            <${LongTable} label="Instances, the worst first" kind="instances" keyOf=${each => each.id} rows=${rows} what=${search}
                empty=${search.trim() ? 'No instance has that in its id, address or tags.' : 'No instance is registered under this name.'}
                columns=${[...columnsOf(`/ls/${cell.cell}/services/${service}`), ...(user?.operator ? [action] : [])]} />`}
        ${chosen && html`<${Drain} path=${path} instance=${chosen} done=${done} closed=${() => setChosen(undefined)}
            isLastUp=${chosen.status === 'up' && !data.instances.some(each => each.status === 'up' && each.id !== chosen.id)} />`}`;
}
