// The instances of one service, the worst first, their drains, and the instances that have left.

import {html, useMemo, useState} from './html.js';
import {get} from './api.js';
import {Drain, DrainAhead, NoDrains, actionOn, isBinding, servicePath, useMayDrain} from './drains.js';
import {useLive} from './live.js';
import {Badge, Filter, Outcome, Problem, When, count, hostAndPort} from './parts.js';
import {Condition, STATUSES, StatusBadge, checkText, countsOf, hasText, serviceAddress, textsOf} from './statuses.js';
import {LongTable, Table} from './table.js';

/** Revisions start again when a cell is recreated, so an older list is read again in any case. */
const TRUSTED_MS = 60_000;

const ORDER = ['down', 'draining', 'up', 'absent'];

/** Returns `known` if the service has not changed, because thousands of instances are too many to load every few seconds. */
async function read(path, known, signal) {
    if (known && !known.isStale && Date.now() - known.readAt < TRUSTED_MS) {
        // If this fails, the request below finds out why.
        const news = await get(`${path}?status=any&changes=true&since=${known.revision}`, signal).catch(() => ({}));
        if (news.changed && news.changed.length + news.removed.length === 0) return known;
    }
    return {...await get(`${path}?status=any`, signal), readAt: Date.now()};
}

const absent = drain => ({id: drain.id, status: 'absent', address: drain.address, tags: [], reason: drain.reason, verdicts: {drain}});
const isAbsent = instance => instance.status === 'absent';

/** A drain remembers where its instance was. */
const addressOf = each => (isAbsent(each) ? each.address : hostAndPort(each.address, each.port));

function rowsOf({instances, drains}, search) {
    return [...instances, ...drains.map(absent)]
        .filter(each => (isAbsent(each) ? [each.id, each.address ?? ''] : textsOf(each)).some(text => hasText(text, search)))
        .sort((a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status));
}

function Summary({instances, retired}) {
    const counts = {...countsOf(instances), retired};
    return html`<p class="summary"><${Condition} counts=${counts} />
        <span class="quiet">${STATUSES.map(({status}) => `${count(counts[status])} ${status}`).join(', ')}</span></p>`;
}

/** What the status of an instance does not tell. Above all, a drain must not hide whether a repair has worked. */
function asides({status, reason, verdicts: {drain, program, check}}) {
    const hidden = (source, verdict) => verdict && verdict.status !== 'up' && (verdict.status !== status || verdict.reason !== reason)
        && `${source} says ${verdict.status}${verdict.reason ? `: ${verdict.reason}` : ''}`;
    return [
        drain && `Drained by ${drain.by || 'an operator'}`,
        hidden('The program', program),
        check?.skipped ? 'The check does not run' : drain && check?.status === 'up' ? 'The check passes' : hidden('The check', check),
    ].filter(Boolean);
}

const Status = ({instance}) => html`
    <${StatusBadge} status=${instance.status} />
    ${instance.reason && html` <span class="reason">${instance.reason}</span>`}
    ${asides(instance).map(text => html`<p class="reason aside">${text}</p>`)}`;

function details({check, weight, metadata}) {
    return [
        check && `check ${checkText(check)}`,
        weight !== 1 && `weight ${weight}`,
        ...Object.entries(metadata).map(([key, value]) => `${key}=${value}`),
    ].filter(Boolean).join(', ');
}

const columnsOf = service => [
    ['Instance', each => html`<a class="name" href=${serviceAddress(service, each.id)}>${each.id}</a>`, 'text', each => each.id],
    ['Status', each => html`<${Status} instance=${each} />`, 'status text', each => ORDER.indexOf(each.status)],
    ['Address', each => addressOf(each) && html`<span class="name">${addressOf(each)}</span>`, 'address', addressOf],
    ['Tags', each => each.tags.map(tag => html`<${Badge}>${tag}<//> `), 'tags'],
    ['Details', each => !isAbsent(each) && details(each), 'note brief'],
];

const CAUSE_LEVELS = {expired: 'bad', failed: 'bad', drained: 'main'};

const Departures = ({service, departures, since}) => html`
    <h2>Instances that have left</h2>
    <${Table} label="Instances that have left, the latest first" kind="departures" keyOf=${each => departures.indexOf(each)} rows=${departures}
        empty="No instance has left." columns=${[
            ['Instance', each => html`<a class="name" href=${serviceAddress(service, each.id)}>${each.id}</a>`, 'text'],
            ['Left at', each => html`<${When} time=${each.time} />`],
            ['Cause', each => html`<${Badge} level=${CAUSE_LEVELS[each.cause]}>${each.cause}<//>`],
            ['Address', each => html`<span class="name">${each.address}</span>`],
            ['Reason', each => each.reason, 'note'],
        ]} />
    <p class="quiet">This list is complete since <${When} time=${since} />.</p>`;

export function Service({cell, user, service, search, onSearch}) {
    const {data, problem, reload} = useLive(signal => read(servicePath(service), data, signal), 2_000);
    const mayDrain = useMayDrain(cell, user, service);
    const rows = useMemo(() => (data ? rowsOf(data, search) : []), [data, search]);
    // The dialog is not part of a row, because rows move and vanish while the user types.
    const [chosen, setChosen] = useState();
    const [outcome, setOutcome] = useState();
    const done = text => {
        setOutcome(text);
        reload();
    };
    const isLastUp = ({id, status}) => status === 'up' && !data.instances.some(each => each.status === 'up' && each.id !== id);
    const action = ['Action', ({id, status, verdicts: {drain}}) => (isBinding(drain, user) ? html`<span class="quiet">Ask an operator</span>`
        : html`<button type="button" aria-label=${`${actionOn(drain)}: ${id}`}
            onClick=${() => setChosen({Dialog: Drain, id, status, drain})}>${actionOn(drain)}</button>`), 'number action'];
    return html`
        <p class="trail"><a href="#/services">Services</a></p>
        <div class="title"><h1>${service}</h1><${Filter} label="Instance, tag or address" value=${search} onChange=${onSearch} /></div>
        ${outcome && html`<${Outcome} text=${outcome} />`}
        <${Problem} problem=${problem} />
        ${data && html`
            <div class="title">${data.exists !== false && html`<${Summary} instances=${data.instances} retired=${data.retired} />`}
                ${mayDrain && html`<button type="button" onClick=${() => setChosen({Dialog: DrainAhead})}>Drain an absent id</button>`}</div>
            ${mayDrain === false && html`<${NoDrains} user=${user} />`}
            <${LongTable} label="Instances, the worst first" kind="instances" keyOf=${each => each.id} rows=${rows} what=${search}
                empty=${search.trim() ? 'No instance has that in its id, address or tags.'
                    : data.exists === false ? 'There is no service with this name.' : 'No instance is registered under this name.'}
                columns=${[...columnsOf(service), ...(mayDrain ? [action] : [])]} />
            ${data.exists && html`<${Departures} service=${service} departures=${data.departures} since=${data.departuresSince} />`}`}
        ${chosen && html`<${chosen.Dialog} service=${service} id=${chosen.id} drain=${chosen.drain} isLastUp=${isLastUp(chosen)}
            done=${done} closed=${() => setChosen(undefined)} />`}`;
}
