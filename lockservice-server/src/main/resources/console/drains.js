// The dialogs that drain an instance and undo that, and who gets them.

import {html, useState} from './html.js';
import {get, recheck} from './api.js';
import {Confirmation, Field} from './parts.js';
import {servicesOf, useIsNamed} from './user.js';

export const servicePath = (...names) => `v1/services/${names.map(encodeURIComponent).join('/')}`;

export const useMayDrain = (cell, user, service) => useIsNamed(cell, user, `${servicesOf(cell)}/${service}`, 'write');

export const NoDrains = ({user}) => html`<p class="quiet">Only operators, and principals that the service's ACL for writing names, can drain
    ${' '}an instance or undo a drain. ${user.principal} is neither.</p>`;

/** Whether only somebody else can undo this drain. */
export const isBinding = (drain, user) => Boolean(drain?.operator) && !user.operator;

export const actionOn = drain => (drain ? 'Undo drain' : 'Drain');

/**
 * Drains `id`, or undoes its `drain`. Both are as they were when the user chose them, so that the question does not change while
 * the user types. `done` is called with what has happened.
 */
export function Drain({service, id, drain, isAbsent, isLastUp, done, closed}) {
    const path = `${servicePath(service, id)}/drain`;
    if (drain) {
        // The reply decides, because the drain may have changed since the user chose it.
        const undone = ({drained, reason}) => done(drained ? `${id} stays drained, because its team's drain is back${reason ? `: ${reason}` : '.'}`
            : `The drain of ${id} is undone.`);
        const check = () => recheck(get(servicePath(service, id)), ({drain: now}) => now
            && ['since', 'by', 'reason'].some(field => now[field] !== drain[field])
            && `Nothing was undone, because ${now.by || 'an operator'} has drained it again.`);
        return html`<${Confirmation} isHarmless label=${actionOn(drain)} title=${`Undo the drain of ${id}?`}
            request=${['DELETE', path]} check=${check} done=${undone} closed=${closed}>
            <p>${typeof drain.teamReason === 'string' ? `It stays drained, because its team's drain comes back${drain.teamReason ? `: ${drain.teamReason}` : '.'}`
                : 'It gets traffic again whenever it is registered and up.'}</p><//>`;
    }
    // A second drain would replace the first, and undoing it would end both.
    const checkNotDrained = () => recheck(get(servicePath(service, id)), ({drain: now}) => now
        && `Nothing was changed, because ${now.by || 'an operator'} has drained it already.`);
    return html`<${Confirmation} label=${actionOn(drain)} title=${`Drain ${id}?`} check=${checkNotDrained}
        request=${['PUT', path, isAbsent ? {absent: true} : {}]} done=${() => done(`${id} is drained.`)} closed=${closed}>
        <p>It gets no traffic until you undo this, also if it restarts. This page shows your reason.</p>
        ${isLastUp && html`<p class="note warn">No other instance is up. Callers will find none.</p>`}<//>`;
}

/** Drains an id that the user types, which need not be registered. */
export function DrainAhead({service, done, closed}) {
    const [typed, setTyped] = useState('');
    const id = typed.trim();
    // A browser would resolve dots before the cell could refuse them.
    const objection = /^\.{0,2}$|\//.test(id) ? 'Give the id of one instance, without a slash.' : '';
    return html`<${Confirmation} label="Drain" title="Drain an instance before it registers" objection=${objection}
        request=${['PUT', `${servicePath(service, id)}/drain`, {absent: true}]} done=${() => done(`${id} is drained.`)} closed=${closed}>
        <p>An instance with this id gets no traffic until you undo the drain.</p>
        <${Field} label="Id of the instance" required value=${typed} onChange=${setTyped} /><//>`;
}
