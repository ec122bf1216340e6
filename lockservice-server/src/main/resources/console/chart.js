// A line chart of up to an hour.

import {html, useEffect, useRef, useState} from './html.js';
import {clock, count} from './parts.js';

const MINUTE_MS = 60_000;
/** The chart takes the shortest of these spans that has room for all samples, so that a new replica's lines can be read too. */
const SPANS_MS = [2, 6, 12, 30, 60].map(minutes => minutes * MINUTE_MS);
const TICKS = 6;
const HEIGHT = 190;
const LEFT = 56;
const RIGHT = 12;
const TOP = 10;
const BOTTOM = 26;

/** The distance of the grid's lines: 1, 2 or 5 times a power of ten, so that there are at most five. */
function stepFor(most) {
    const power = 10 ** Math.floor(Math.log10(most / 5));
    return [1, 2, 5, 10].map(each => each * power).find(step => most / step <= 5);
}

const short = value => (value >= 10 || Number.isInteger(value) ? count(Math.round(value)) : value.toFixed(value < 1 ? 2 : 1));

/**
 * @param title what is shown, with its unit
 * @param times of the samples in milliseconds since 1970, ascending
 * @param intervalMs between samples. A longer gap interrupts the lines, because the replica did not run
 * @param lines each `[name, values]`, with a value or null for each time
 */
export function Chart({title, times, intervalMs, lines}) {
    const box = useRef();
    const [width, setWidth] = useState(600);
    const [pointed, setPointed] = useState(null);
    useEffect(() => {
        const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry.contentRect.width)));
        observer.observe(box.current);
        return () => observer.disconnect();
    }, []);

    const end = times.length > 0 ? times[times.length - 1] : Date.now();
    const spanMs = SPANS_MS.find(span => end - (times[0] ?? end) <= span) ?? SPANS_MS.at(-1);
    const tickMs = spanMs / TICKS;
    const known = lines.flatMap(([, values]) => values).filter(value => value !== null);
    const step = stepFor(Math.max(...known, 1));
    const most = step * Math.ceil(Math.max(...known, 1) / step);
    const x = time => LEFT + (width - LEFT - RIGHT) * (1 - (end - time) / spanMs);
    const y = value => TOP + (HEIGHT - TOP - BOTTOM) * (1 - value / most);
    const grid = Array.from({length: Math.round(most / step) + 1}, (_, i) => i * step);
    const firstTick = Math.ceil((end - spanMs) / tickMs) * tickMs;
    const ticks = Array.from({length: TICKS}, (_, i) => firstTick + i * tickMs)
        .filter((time, i) => x(time) < width - 30 && (width > 480 || i % 2 === 0));
    const tickText = time => (tickMs < MINUTE_MS ? clock(time) : clock(time).slice(0, 5));

    const path = values => values.map((value, i) => {
        if (value === null) return '';
        const joins = i > 0 && values[i - 1] !== null && times[i] - times[i - 1] < 2.5 * intervalMs;
        return `${joins ? 'L' : 'M'}${x(times[i]).toFixed(1)} ${y(value).toFixed(1)}`;
    }).join('');

    const shown = pointed === null ? times.length - 1 : Math.min(pointed, times.length - 1);
    const point = event => {
        const time = end - spanMs * (1 - (event.offsetX - LEFT) / (width - LEFT - RIGHT));
        const next = times.findIndex(each => each >= time);
        const after = next < 0 ? times.length - 1 : next;
        setPointed(after > 0 && time - times[after - 1] < times[after] - time ? after - 1 : after);
    };
    const press = event => {
        const move = {ArrowLeft: -1, ArrowRight: 1, PageUp: -30, PageDown: 30}[event.key];
        if (!move) return;
        event.preventDefault();
        setPointed(Math.max(0, Math.min(times.length - 1, shown + move)));
    };
    const values = shown < 0 ? 'no samples yet' : lines
        .map(([name, all]) => `${name} ${all[shown] === null ? 'none' : short(all[shown])}`).join(', ');
    return html`
        <figure class="chart" ref=${box}>
            <figcaption><h2>${title}</h2>
                <span class="legend">${lines.map(([name, all], i) => html`
                    <span><i class=${`line${i}`}></i>${name} <b>${shown < 0 || all[shown] === null ? '–' : short(all[shown])}</b></span>`)}
                    <span class="quiet">${shown >= 0 && clock(times[shown])}</span></span>
            </figcaption>
            <svg width=${width} height=${HEIGHT} role="slider" tabindex="0" aria-label=${`${title}, the last ${spanMs / MINUTE_MS} minutes`}
                aria-valuemin="0" aria-valuemax=${Math.max(0, times.length - 1)} aria-valuenow=${Math.max(0, shown)}
                aria-valuetext=${shown < 0 ? values : `${clock(times[shown])}: ${values}`}
                onPointerMove=${point} onPointerLeave=${() => setPointed(null)} onKeyDown=${press} onBlur=${() => setPointed(null)}>
                ${grid.map(value => html`<g class="grid"><line x1=${LEFT} x2=${width - RIGHT} y1=${y(value)} y2=${y(value)} />
                    <text x=${LEFT - 8} y=${y(value) + 4} text-anchor="end">${short(value)}</text></g>`)}
                ${ticks.map(time => html`<text x=${x(time)} y=${HEIGHT - 6} text-anchor="middle">${tickText(time)}</text>`)}
                ${lines.map(([, all], i) => html`<path class=${`line${i}`} d=${path(all)} />`)}
                ${pointed !== null && shown >= 0 && html`
                    <line class="pointer" x1=${x(times[shown])} x2=${x(times[shown])} y1=${TOP} y2=${HEIGHT - BOTTOM} />
                    ${lines.map(([, all], i) => all[shown] !== null && html`
                        <circle class=${`line${i}`} cx=${x(times[shown])} cy=${y(all[shown])} r="4" />`)}`}
            </svg>
        </figure>`;
}
