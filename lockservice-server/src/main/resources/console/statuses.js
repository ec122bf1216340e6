// What the list of services and the page of a service have in common.

import {html} from './htm.js';
import {Badge} from './parts.js';

/** What an instance can be. */
export const STATUSES = [
    {status: 'up', title: 'Up', level: 'good'},
    {status: 'down', title: 'Down', level: 'bad'},
    {status: 'draining', title: 'Draining', level: 'main'},
];

/** What a service can be, by its counts of instances. The worst is first, and the first that holds counts. */
export const CONDITIONS = [
    {text: 'none up', level: 'bad', holds: counts => counts.up === 0},
    {text: 'some down', level: 'warn', holds: counts => counts.down > 0},
    {text: 'some draining', level: 'main', holds: counts => counts.draining > 0},
    {text: 'all up', level: 'good', holds: () => true},
];

export const conditionOf = counts => CONDITIONS.find(each => each.holds(counts));

export function Condition({counts}) {
    const {level, text} = conditionOf(counts);
    return html`<${Badge} level=${level}>${counts.up + counts.down + counts.draining === 0 ? 'no instance left' : text}<//>`;
}

/** Compares as the cell's `search` does. */
export const hasText = (text, search) => text.toLowerCase().includes(search.trim().toLowerCase());
