// What several pages show in the same way.

import {html, useLayoutEffect, useRef, useState} from './htm.js';
import {Refusal, change, inUrl} from './api.js';

const NUMBERS = new Intl.NumberFormat('en');
const CLOCK = new Intl.DateTimeFormat('en-GB', {hour: '2-digit', minute: '2-digit', second: '2-digit'});
const UNITS = [['d', 86_400], ['h', 3_600], ['min', 60], ['s', 1]];

export const count = number => (number === null || number === undefined ? '–' : NUMBERS.format(number));

/** `plural(2, 'lock')` is "2 locks". */
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

export const clock = time => CLOCK.format(time);

/** A duration in its two largest units, such as "3 min 12 s". */
export function duration(ms) {
    if (ms === null || ms === undefined) return '–';
    const seconds = Math.floor(ms / 1000);
    const largest = UNITS.findIndex(([, size]) => seconds >= size);
    if (largest < 0) return '0 s';
    return UNITS.slice(largest, largest + 2)
        .map(([unit, size], i) => [Math.floor((i === 0 ? seconds : seconds % UNITS[largest][1]) / size), unit])
        .filter(([number], i) => i === 0 || number > 0)
        .map(([number, unit]) => `${number} ${unit}`)
        .join(' ');
}

export function bytes(number) {
    if (!Number.isFinite(number)) return '–';
    const power = Math.min(4, Math.floor(Math.log2(Math.max(number, 1)) / 10));
    const value = number / 1024 ** power;
    return `${power > 0 && value < 10 ? value.toFixed(1) : Math.round(value)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

export const hostAndPort = (host, port) => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** The address of a page with the text of its filter. */
export const withSearch = (address, search) => (search ? `${address}?${new URLSearchParams({search})}` : address);

/** `level` is `good`, `warn`, `bad`, `main` for something intended, or nothing for a neutral fact. */
export const Badge = ({level = 'plain', children}) => html`<span class=${`badge ${level}`}>${children}</span>`;

/** A link to a node or lock. `page` is `names` or `locks`. */
export const NameLink = ({page, name, children}) =>
    html`<a class="name" href=${`#/${page}${inUrl(name)}`}>${children || name}</a>`;

/** Why something could not be shown. The top of the page already says if the whole cell is away. */
export function Problem({problem}) {
    if (!(problem instanceof Refusal) || problem.code === 'no-leader') return null;
    return html`<p class="note bad" role="alert">${problem.message}</p>`;
}

/** How much of a whole is left or used. `value` is what the user reads. */
export const Meter = ({part, label, level = 'good', children}) => html`
    <span class="meter">
        <span class="track" role="meter" aria-label=${label} aria-valuemin="0" aria-valuemax="100"
            aria-valuenow=${Math.round(100 * part)} aria-valuetext=${children}>
            <span class=${`bar ${level}`} style=${{width: `${100 * Math.min(1, Math.max(0, part))}%`}}></span>
        </span>
        <span>${children}</span>
    </span>`;

/** What is left of a session's lease. */
export function Lease({session}) {
    if (!session || session.remainingMs === null) return '–';
    const part = session.remainingMs / session.leaseMs;
    return html`<${Meter} part=${part} level=${part < 0.25 ? 'warn' : 'good'} label="Lease left">
        ${duration(session.remainingMs)}<//>`;
}

/**
 * A table that becomes a list of cards on a phone. A column is `[heading, row => content, class]`. The roles keep the
 * table one for screen readers when its layout is no longer that of a table.
 */
export function Table({label, kind, columns, rows, keyOf, empty}) {
    // A browser takes the focus from a row that moves.
    const focused = document.activeElement;
    useLayoutEffect(() => {
        if (document.activeElement === document.body && focused.isConnected) focused.focus({preventScroll: true});
    });
    if (rows.length === 0) return html`<p class="empty">${empty}</p>`;
    return html`
        <table role="table" class=${kind} aria-label=${label}>
            <thead role="rowgroup">
                <tr role="row">${columns.map(([heading, , style]) => html`<th role="columnheader" class=${style}>${heading}</th>`)}</tr>
            </thead>
            <tbody role="rowgroup">${rows.map(row => html`
                <tr role="row" key=${keyOf(row)}>${columns.map(([heading, content, style]) => html`
                    <td role="cell" class=${style} data-heading=${heading}><div>${content(row)}</div></td>`)}
                </tr>`)}
            </tbody>
        </table>`;
}

/** The buttons below a list that does not fit into one page. */
export function Pages({pages, next}) {
    if (pages.number === 1 && !next) return null;
    const turn = move => () => {
        move(next);
        scrollTo(0, 0);
    };
    return html`<p class="pages">
        <button type="button" disabled=${pages.number === 1} onClick=${turn(pages.back)}>Previous</button>
        <span>Page ${pages.number}${pages.total && ` of ${count(pages.total)}`}</span>
        <button type="button" disabled=${!next} onClick=${turn(pages.show)}>Next</button>
    </p>`;
}

/** A text field that selects rows. */
export const Filter = ({value, onChange, label}) => html`
    <label class="filter"><span class="hidden">${label}</span>
        <input type="search" placeholder=${label} value=${value} spellcheck="false" autocomplete="off"
            onInput=${event => onChange(event.target.value)} /></label>`;

/**
 * A dialog that asks for a reason, then sends a request that changes something. The reason is written into the audit log.
 *
 * @param request the arguments of `change` without the reason
 * @param done called with the reply
 * @param closed called when the dialog has closed, with or without the change
 * @param isHarmless whether programs hardly notice it
 */
export function Confirmation({label, title, request, done, closed, isHarmless, children}) {
    const dialog = useRef();
    const [reason, setReason] = useState('');
    const [problem, setProblem] = useState();
    const [isSending, setSending] = useState(false);
    useLayoutEffect(() => dialog.current.showModal(), []);
    const send = async event => {
        event.preventDefault();
        setSending(true);
        try {
            const [method, path, json] = request;
            const reply = await change(method, path, {json, reason});
            // The user may have closed it meanwhile.
            dialog.current?.close();
            done(reply);
        } catch (failed) {
            setProblem(failed);
        }
        setSending(false);
    };
    return html`
        <dialog ref=${dialog} aria-labelledby="action" onClose=${closed}>
            <form onSubmit=${send}>
                <h2 id="action">${title}</h2>
                ${children}
                <label>Reason, for the audit log
                    <input required maxlength="256" value=${reason} autocomplete="off"
                        onInput=${event => setReason(event.target.value)} /></label>
                ${problem && html`<p class="note bad" role="alert">${problem instanceof Refusal
                    ? problem.message
                    : 'The replica did not answer. Check whether the change was made before you try again.'}</p>`}
                <p class="buttons">
                    <button type="button" onClick=${() => dialog.current.close()}>Cancel</button>
                    <button type="submit" class=${isHarmless ? 'main' : 'danger'} disabled=${isSending}>${label}</button>
                </p>
            </form>
        </dialog>`;
}

/** A button that opens a `Confirmation` with the same properties. */
export function Action(action) {
    const [isOpen, setOpen] = useState(false);
    return html`
        <button type="button" class=${action.isHarmless ? '' : 'danger'} onClick=${() => setOpen(true)}>${action.label}</button>
        ${isOpen && html`<${Confirmation} ...${action} closed=${() => setOpen(false)} />`}`;
}
