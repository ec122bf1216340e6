// Quotas: who uses how much of each.

import {html} from './html.js';
import {getPlain} from './api.js';
import {useLive} from './live.js';
import {Meter, NameLink, Problem, bytes, count} from './parts.js';
import {Table} from './table.js';

const amount = (quota, number) => (quota.quota.endsWith('Bytes') ? bytes(number) : count(number));

/** A quota without a total applies to each user, so its largest user is the nearest to the limit. */
const most = quota => quota.used ?? (quota.users.length > 0 ? quota.users[0].used : 0);

function Used({quota}) {
    const part = most(quota) / quota.limit;
    return html`<${Meter} part=${part} level=${part > 0.8 ? 'warn' : 'good'} label=${`Use of ${quota.quota}`}>
        ${amount(quota, most(quota))}<//>`;
}

function User({quota, user}) {
    if (user.kind === 'session') return html`<a class="name" href=${`#/sessions/${user.name}`}>${user.name}</a>`;
    const page = quota.quota === 'quotas.lockWaiters' ? 'locks' : 'names';
    if (user.kind === 'node') return html`<${NameLink} page=${page} name=${user.name} />`;
    return html`<span class="name">${user.kind === 'owner' ? `the principal of sessions …${user.name}` : user.name}</span>`;
}

const users = quota => (quota.users.length === 0 ? '–' : html`<ul class="names">${quota.users.map(user => html`
    <li key=${user.kind + user.name}><${User} quota=${quota} user=${user} />: ${amount(quota, user.used)}</li>`)}</ul>`);

const Scope = ({label, quotas}) => html`
    <h2>${label}</h2>
    <${Table} label=${label} keyOf=${quota => quota.quota} rows=${quotas} empty="There is no such quota." columns=${[
        ['Quota', quota => html`<span class="name">${quota.quota}</span>`, '', quota => quota.quota],
        ['Used', quota => html`<${Used} quota=${quota} />`, '', quota => most(quota) / quota.limit],
        ['Limit', quota => amount(quota, quota.limit), 'number'],
        ['Largest users', users, 'wide'],
    ]} />`;

export function Quotas() {
    const {data, problem} = useLive(signal => getPlain('v1/quotas?users=3', signal), 10_000);
    const of = scope => data.quotas.filter(quota => quota.scope === scope);
    return html`
        <div class="title"><h1>Quotas</h1></div>
        <${Problem} problem=${problem} />
        ${data && html`
            <p class="lead">${data.principal ? `What ${data.principal} uses.`
                : 'If a quota applies to each user, its bar shows the largest.'}</p>
            <${Scope} label="In the cell" quotas=${of('cell')} />
            <${Scope} label=${`At replica ${data.replica}`} quotas=${of('replica')} />`}`;
}
