// How much history a name keeps: the rule that counts, and the dialogs that set a rule and erase a history.

import {html, useState} from './html.js';
import {get, inUrl, recheck} from './api.js';
import {Confirmation, Field, NameLink, duration, plural} from './parts.js';

const DAY_MS = 86_400_000;

/** The number of versions that the dialog suggests for a name without a rule. */
const SUGGESTED = 20;

export const keepsHistory = rule => rule?.versions > 0;

export function Rule({name, rule, maySet}) {
    const source = rule && (rule.name === name ? 'its own rule' : html`the rule of <${NameLink} page="history" name=${rule.name} />`);
    return keepsHistory(rule)
        ? html`<p class="lead rule text">By ${source}, each file keeps ${plural(rule.versions, 'earlier version')}${
            rule.keepMs > 0 ? `, for ${duration(rule.keepMs)} after it was replaced` : ', with no time limit'}.</p>`
        : html`<p class="lead rule text">${rule ? html`By ${source}, files here keep no history` : 'No rule keeps a history here'}${
            maySet ? '; choose “Set the rule” to keep one from now on' : '; ask an operator if you need one'}.</p>`;
}

const readNewest = name => get(`v1/history${inUrl(name)}?limit=1`);

/** `rule` is the one that counted for `name` when the dialog opened, or null. */
export function RuleChange({name, rule, done, closed}) {
    const [versions, setVersions] = useState(String(rule?.versions ?? SUGGESTED));
    const [days, setDays] = useState(rule?.keepMs > 0 ? String(rule.keepMs / DAY_MS) : '');
    const [isRemoved, setRemoved] = useState(false);
    const path = `v1/history-rules${inUrl(name)}`;
    const check = () => recheck(readNewest(name), now => JSON.stringify(now.rule) !== JSON.stringify(rule)
        && 'Nothing was set, because the rule has changed.');
    return html`
        <${Confirmation} isHarmless label="Set the rule" title="Set the rule for history" check=${check} done=${done} closed=${closed}
            request=${isRemoved ? ['DELETE', path] : ['PUT', path, {versions: Number(versions), keepMs: Math.round(days * DAY_MS)}]}>
            <p>It counts for <span class="name">${name}</span>, and for everything below that has no rule of its own.</p>
            <${Field} label="Earlier versions of each file" type="number" min="0" required disabled=${isRemoved} value=${versions} onChange=${setVersions} />
            <${Field} label="Days to keep a replaced version" type="number" min="0" step="any" placeholder="no limit" disabled=${isRemoved}
                value=${days} onChange=${setDays} />
            ${rule?.name === name && html`<label class="choice"><input type="checkbox" checked=${isRemoved}
                onChange=${event => setRemoved(event.target.checked)} />Remove this rule, so that the one above counts</label>`}
            <p>The cell drops the versions that the new rule does not keep. You cannot undo that.</p><//>`;
}

/** `newest` is the revision of the newest version that the user has seen. */
export const Erasure = ({name, newest, done, closed}) => html`
    <${Confirmation} label="Erase the history" title="Erase the history of this file?" request=${['DELETE', `v1/history${inUrl(name)}`]} done=${done} closed=${closed}
        check=${() => recheck(readNewest(name), now => now.versions[0]?.revision > newest && 'Nothing was erased, because the file has changed.')}>
        <p class="name">${name}</p>
        <p>All its earlier versions go, and its directory cannot go back to before its last change. You cannot undo this.</p>
        <p>What the file holds now stays. To be rid of a password, change the file first.</p><//>`;
