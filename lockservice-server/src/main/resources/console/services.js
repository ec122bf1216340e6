// All services, the worst first.

import {html, useMemo} from './html.js';
import {get, getAll} from './api.js';
import {GoTo} from './below.js';
import {Instance} from './instance.js';
import {useLive} from './live.js';
import {Badge, Filter, Problem, count, plural, withSearch} from './parts.js';
import {Service} from './service.js';
import {CONDITIONS, Condition, STATUSES, conditionOf, countsOf, hasText, serviceAddress, textsOf} from './statuses.js';
import {LongTable} from './table.js';
import {servicesOf} from './user.js';

export function Services({name, ...page}) {
    const [, service, id] = name.split('/');
    return html`<${id ? Instance : service ? Service : List} service=${service} id=${id} ...${page} />`;
}

/** So many of the longest names fit into one URL. */
const NAMES_AT_ONCE = 5;

/** Returns `[name, instances]` for each service. The instances are null if they do not fit into a reply. */
async function readNamed(names, signal) {
    try {
        return Object.entries((await get(`v1/services?status=any&names=${names.map(encodeURIComponent).join(',')}`, signal)).services);
    } catch (problem) {
        if (problem.code !== 'content-too-large') throw problem;
        return names.length === 1 ? [[names[0], null]] : (await Promise.all(names.map(name => readNamed([name], signal)))).flat();
    }
}

/** The services that rules give to a user who may not list all. */
async function readOwn(cell, user, search, signal) {
    const start = `${servicesOf(cell)}/`;
    // A list of names cannot have one with a comma.
    const names = user.entryPoints.filter(each => each.startsWith(start)).map(each => each.slice(start.length)).filter(each => !/[/,]/.test(each));
    const found = [];
    for (let from = 0; from < names.length; from += NAMES_AT_ONCE) {
        found.push(...await readNamed(names.slice(from, from + NAMES_AT_ONCE), signal));
    }
    return {
        services: found.filter(([name, instances]) => instances && [name, ...instances.flatMap(textsOf)].some(text => hasText(text, search)))
            .map(([name, instances]) => ({name, ...countsOf(instances)})),
        unread: found.filter(([, instances]) => !instances).map(([name]) => name),
    };
}

/** The services that the user can find, with their counts of instances. `unread` names those that are too large to count. */
export async function readServices(cell, user, search, signal) {
    return {...(user.mayListServices ? {services: await readAll(search, signal), unread: []} : await readOwn(cell, user, search, signal)), search};
}

/** The cell lists services by name, so the worst one may be on its last page. */
function readAll(search, signal) {
    return getAll('services', after => get(`v1/services?status=any${search && `&search=${encodeURIComponent(search)}`}${after}`, signal));
}

const rank = service => CONDITIONS.indexOf(conditionOf(service));
const shareUp = ({up, down, draining}) => up && up / (up + down + draining);
const worstFirst = (a, b) => rank(a) - rank(b) || shareUp(a) - shareUp(b);

function Summary({services}) {
    const found = CONDITIONS.map(condition => [condition, services.filter(each => conditionOf(each) === condition).length]);
    return html`<p class="summary"><span class="quiet">${plural(services.length, 'service')}</span>
        ${found.map(([{level, text}, number]) => number > 0 && html`<${Badge} level=${level}>${count(number)} with ${text}<//>`)}</p>`;
}

/** If the filter has found the service by one of its instances, the service's page shows that instance. */
const addressOf = ({name}, search) => withSearch(serviceAddress(name), hasText(name, search) ? '' : search);

const countColumn = ({status, title, level}) => [title, service => html`
    <span class=${service[status] > 0 ? `amount ${level}` : 'quiet'}>${count(service[status])}</span>`, 'number', service => service[status]];

function List({cell, user, search, onSearch}) {
    const {data, problem} = useLive(signal => readServices(cell, user, search.trim(), signal), 2_000, search.trim());
    const services = useMemo(() => (data ? [...data.services].sort(worstFirst) : []), [data]);
    return html`
        <div class="title"><h1>Services</h1><${Filter} label="Name, tag or address" value=${search} onChange=${onSearch} /></div>
        ${!user.mayListServices && html`<section class="card below" aria-label="Other services">
            <p>You may not list all services. These are the ones that a rule lets you read.</p>
            <${GoTo} label="Another service" addressOf=${serviceAddress} /></section>`}
        <${Problem} problem=${problem} />
        ${data && html`
            ${data.unread.map(name => html`<p class="note warn text">The instances of ${name} do not fit into a response, so this list omits that service.</p>`)}
            ${services.length > 0 && html`<${Summary} services=${services} />`}
            <${LongTable} label="Services, the worst first" kind="services" keyOf=${each => each.name} rows=${services} what=${search}
                empty=${data.search ? 'No service has that in its name, or in the id, address or tags of an instance.'
                    : user.mayListServices ? 'No service is registered.' : 'No rule gives you a service that exists.'} columns=${[
                    ['Service', each => html`<a href=${addressOf(each, data.search)}>${each.name}</a>`, 'wide text', each => each.name],
                    ['State', each => html`<${Condition} counts=${each} />`, '', rank],
                    ...STATUSES.map(countColumn),
                ]} />`}`;
}
