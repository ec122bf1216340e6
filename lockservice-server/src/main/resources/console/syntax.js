// Finds and shows the first fault in JSON or YAML.

import {html} from './html.js';
import {jsonFault} from './json.js';
import {CORE_SCHEMA, binaryTag, loadAll, mergeTag, omapTag, pairsTag, realMapTag, seqTag, setTag, strTag, timestampTag} from './yaml.js';

export const FORMATS = ['text', 'JSON', 'YAML'];

/** How many characters a warning quotes on each side of the fault. */
const QUOTED = 40;

/** How an object or array begins, but neither a section of an INI file nor a line of a log. */
const LIKE_JSON = /^\s*(\{\s*["}]|\[\s*([{"\]]|\d+\s*,))/;

/** The format that the ending of a name tells. Without such an ending, it is JSON if one of `texts` begins like JSON. */
export function formatOf(name, ...texts) {
    if (/\.ya?ml$/i.test(name)) return 'YAML';
    return /\.json$/i.test(name) || texts.some(text => LIKE_JSON.test(text)) ? 'JSON' : 'text';
}

/** A tag such as `!Ref` is the business of the program that reads the file. */
const LOCAL_TAGS = [strTag, seqTag, realMapTag].map(tag => ({...tag, tagName: '!', matchByTagPrefix: true}));

/** YAML 1.2, with keys of any type and with the additional types of YAML 1.1. */
const SCHEMA = CORE_SCHEMA.withTags(realMapTag, mergeTag, binaryTag, omapTag, pairsTag, setTag, timestampTag, ...LOCAL_TAGS);

function yamlFault(text) {
    try {
        loadAll(text, {schema: SCHEMA});
        return null;
    } catch (failed) {
        return {at: Math.min(failed.mark?.position ?? 0, text.length), reason: failed.reason ?? failed.message};
    }
}

/** The first fault of a text whose lines end with LF, or null. `at` counts from 0, `line` and `column` from 1. */
export function faultOf(format, text) {
    const fault = format === 'JSON' ? jsonFault(text) : format === 'YAML' ? yamlFault(text) : null;
    if (!fault) return null;
    const lines = text.slice(0, fault.at).split('\n');
    const start = lines.at(-1);
    const rest = text.slice(fault.at, fault.at + QUOTED).split('\n')[0];
    return {...fault, format, line: lines.length, column: start.length + 1, quote: [start.slice(-QUOTED), rest]};
}

export const Fault = ({fault: {format, line, column, reason, quote: [start, rest]}}) => html`
    <p>${`This is not valid ${format}. Line ${line}, column ${column}: ${reason}.`}</p>
    ${(start + rest).trim() !== '' && html`<p class="name quote">${start}<mark>${rest}</mark></p>`}`;
