// The dialog that gives a file or a directory the contents of an earlier revision. It does only what its dry run has shown.

import {html, useState} from './html.js';
import {ask, getBytes, inUrl} from './api.js';
import {useOnce} from './live.js';
import {isAudited, lastPart} from './nodes.js';
import {Confirmation, Field, Problem, count, plural} from './parts.js';
import {Change, Changes} from './versions.js';

/** How many changes show their differences at once. */
const OPEN = 5;

/** How many changes a dry run lists. */
const MAX_LISTED = 1_000;

function Plan({name, revision, plan}) {
    const changes = plan.changes.filter(each => each.action !== 'keep');
    const kept = plan.changes.filter(each => each.action === 'keep');
    return html`
        <p role="status">${plan.count === 0 ? 'There is nothing to change.' : `This makes ${plural(plan.count, 'change')}.`}
            ${plan.count > changes.length && ` The first ${count(changes.length)} are listed.`}</p>
        ${plan.transactions > 1 && html`<p class="note warn"><strong>This is not atomic.</strong> It takes ${count(plan.transactions)} transactions,
            ${' '}so applications can see a mix of old and new files. Keep this page open until it is done.</p>`}
        <${Changes} changes=${changes} row=${(each, i) => html`<${Change} top=${name} name=${each.name} kind=${each.kind} what=${each.action}
            from=${each.action === 'create' ? null : plan.revision} to=${each.action === 'delete' ? null : revision} isOpen=${i < OPEN} />`} />
        ${kept.length > 0 && html`<p>These did not exist then. They stay, because their locks are in use or something in them stays.</p>
            <${Changes} changes=${kept} row=${each => html`<${Change} top=${name} name=${each.name} kind=${each.kind} what="keep" />`} />`}`;
}

/** Also true if only a lock saves the emptied top. A long plan does not list the top, so this asks what the name held. */
async function deletesTop(name, revision, plan, signal) {
    if (!plan.changes.some(each => each.action === 'delete')) return false;
    if (plan.changes.some(each => each.name === name && ['delete', 'keep'].includes(each.action))) return true;
    if (plan.changes.length < MAX_LISTED) return false;
    return getBytes(`v1/files${inUrl(name)}?revision=${revision}`, signal).then(() => true, problem => {
        if (!['no-such-node', 'not-a-file'].includes(problem.code)) throw problem;
        return problem.code === 'no-such-node';
    });
}

/** `label` is the text of the button that does it. */
export function Rollback({name, revision, label, title, done, closed}) {
    const path = `v1/rollback${inUrl(name)}`;
    const {data: plan, problem} = useOnce(async signal => {
        const planned = await ask(path, {revision, dryRun: true}, signal);
        return {...planned, deletesTop: await deletesTop(name, revision, planned, signal)};
    });
    const [typed, setTyped] = useState('');
    const leaf = lastPart(name);
    const [made, setMade] = useState(0);
    const inParts = plan?.transactions > 1;
    const following = reply => {
        if (!reply.next) return undefined;
        setMade(before => before + reply.count);
        return ['POST', path, {revision, inParts, after: reply.next}];
    };
    const explain = ({code, problem: refusal}) => (code === 'generation-mismatch'
        ? `Something has changed since this dialog opened. Cancel, and look at it again. The cell says: ${refusal.detail}` : undefined);
    return html`
        <${Confirmation} isHarmless=${!plan?.deletesTop} isWide label=${label} title=${title} isReady=${plan?.count > 0}
            objection=${plan?.deletesTop && typed !== leaf ? `Type ${leaf} to delete it.` : ''}
            isAudited=${plan?.changes.some(each => isAudited(each.name)) ?? false}
            request=${['POST', path, {revision, inParts, unchangedSince: plan?.revision}]} following=${following} explain=${explain} done=${done} closed=${closed}>
            <p><span class="name">${name}</span> gets what it held at revision ${count(revision)}.</p>
            ${plan ? html`<${Plan} name=${name} revision=${revision} plan=${plan} />`
                : problem?.isFinal ? html`<${Problem} problem=${problem} />` : html`<p class="quiet">Asking the cell what would change…</p>`}
            ${plan?.deletesTop && html`<p class="note warn"><strong>This deletes <span class="name">${name}</span></strong>, because it did not exist then.</p>
                <${Field} label=${`Type ${leaf} to confirm`} required value=${typed} onChange=${setTyped} />`}
            ${made > 0 && html`<p class="note warn" role="status">${count(made)} of the ${count(plan.count)} changes are made.</p>`}<//>`;
}
