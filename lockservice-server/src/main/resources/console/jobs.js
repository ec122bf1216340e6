// Scheduled jobs, with those that need attention first.

import {html, useMemo} from './html.js';
import {get, getAll, inUrl} from './api.js';
import {useLive} from './live.js';
import {Action, Badge, Filter, NameLink, Problem, When, duration} from './parts.js';
import {LongTable, noteOn} from './table.js';

/** The states of a job's latest tick, the worst first, with their levels and texts. */
const STATUSES = new Map([
    ['failed', ['bad', 'failed']],
    ['due', ['warn', 'waits for a retry']],
    ['running', ['plain', 'running']],
    ['completed', ['good', 'completed']],
]);

const rank = job => (job.overdue ? -1 : [...STATUSES.keys()].indexOf(job.status));
const lookOf = job => STATUSES.get(job.status) ?? ['plain', job.status];

const readJobs = signal => getAll('jobs', after => get(`v1/jobs?limit=1000${after}`, signal));

const textsOf = job => [job.name, String(job.tick), lookOf(job)[1], job.overdue ? 'overdue' : '',
    ...[job.running, job.lastSuccess, job.lastFailure].flatMap(run => (run ? [run.host, run.message] : []))];

const Status = ({job}) => html`<${Badge} level=${lookOf(job)[0]}>${lookOf(job)[1]}<//>
    ${job.running && html` <span class="quiet">on ${job.running.host}</span>`}
    ${job.overdue && html` <${Badge} level="bad">overdue<//>`}`;

const Run = ({run}) => (run ? html`<${When} time=${run.startedAt} />
    <div class="quiet">on ${run.host}${run.durationMs !== null && `, in ${duration(run.durationMs)}`}</div>
    ${run.message && html`<div>${run.message}</div>`}` : '–');

const runColumn = (title, field) => [title, job => html`<${Run} run=${job[field]} />`, 'text',
    job => job[field] && Date.parse(job[field].startedAt)];

const Delete = ({job}) => html`
    <${Action} label="Delete" title=${`Delete the record of ${job.name}?`} done=${() => {}} request=${['DELETE', `v1/nodes${inUrl(job.name)}`]}>
        <p>The cell forgets which ticks are completed, so a host that still starts the job can run tick ${job.tick} again.</p><//>`;

export function Jobs({search, onSearch}) {
    const {data, problem} = useLive(readJobs, 2_000);
    const found = useMemo(() => {
        const wanted = search.trim().toLowerCase();
        return data?.filter(job => textsOf(job).some(text => text.toLowerCase().includes(wanted))).sort((a, b) => rank(a) - rank(b));
    }, [data, search]);
    return html`
        <div class="title"><h1>Jobs</h1><${Filter} label="Name, status, host or failure" value=${search} onChange=${onSearch} /></div>
        <${Problem} problem=${problem} />
        ${data && html`
            <${LongTable} label="Jobs, the worst first" kind="jobs" keyOf=${job => job.name} rows=${found} what=${search} note=${noteOn(data)}
                empty=${search ? 'No job has that in its name, status, hosts or failure.' : 'No scheduled job that you may read has run yet.'} columns=${[
                    ['Job', job => html`<${NameLink} page="locks" name=${job.name} />`, 'wide', job => job.name],
                    ['Tick', job => String(job.tick), 'number', job => job.tick],
                    ['Status', job => html`<${Status} job=${job} />`, '', rank],
                    runColumn('Last success', 'lastSuccess'),
                    runColumn('Last failure', 'lastFailure'),
                    ['Record', job => html`<${Delete} job=${job} />`, ''],
                ]} />`}`;
}
