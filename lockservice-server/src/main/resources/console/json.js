// JSON (RFC 8259) as a row of tokens. `JSON.parse` will not do: it rounds long numbers, and often does not say where a fault is.

const STRING = /"[^"\\\x00-\x1f]*(?:\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})[^"\\\x00-\x1f]*)*"/;
const LITERAL = /(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w.])/;
const TOKEN = `[ \\t\\r\\n]*(?:([{}[\\],:])|(${STRING.source})|(${LITERAL.source})|)`;

/** Deeper levels are not indented further, because the spaces would fill the memory. */
const MAX_LEVELS = 32;

/** The `kind` of a token is its punctuation mark, `string` or `literal`. The last token is `end` or `bad`. */
function* tokens(text) {
    const next = new RegExp(TOKEN, 'y');
    for (;;) {
        const [, mark, string, literal] = next.exec(text);
        const word = mark ?? string ?? literal;
        if (word === undefined) break;
        yield {kind: mark ?? (string ? 'string' : 'literal'), word, at: next.lastIndex - word.length};
    }
    yield {kind: next.lastIndex === text.length ? 'end' : 'bad', word: '', at: next.lastIndex};
}

const opens = kind => kind === '{' || kind === '[';
const closes = kind => kind === '}' || kind === ']';

/** The first fault of `text` as `{at, reason}`, or null. A key that comes twice is one, because programs differ in what they take. */
export function jsonFault(text) {
    // For each open object its keys, and for each open array null.
    const open = [];
    let wanted = 'value';
    let before;
    const afterValue = () => (open.length > 0 ? ',' : 'end');
    for (const {kind, word, at} of tokens(text)) {
        const keys = open.at(-1);
        const closer = keys ? '}' : ']';
        if (kind === closer && (wanted === ',' || opens(before))) {
            open.pop();
            wanted = afterValue();
        } else if (wanted === 'value' && opens(kind)) {
            open.push(kind === '{' ? new Set() : null);
            wanted = kind === '{' ? 'key' : 'value';
        } else if (wanted === 'value' && (kind === 'string' || kind === 'literal')) {
            wanted = afterValue();
        } else if (wanted === 'key' && kind === 'string') {
            const key = JSON.parse(word);
            if (keys.has(key)) return {at, reason: `the key ${word} is there twice`};
            keys.add(key);
            wanted = ':';
        } else if (wanted === kind) {
            wanted = kind === ',' && keys ? 'key' : 'value';
        } else if (kind === closer && before === ',') {
            return {at: text.lastIndexOf(',', at), reason: `no comma may come before ${closer}`};
        } else if (kind === 'bad' && text[at] === '"') {
            return {at, reason: 'this string has no end on its line, a tab, or a wrong backslash'};
        } else {
            const what = {'value': 'a value', 'key': 'a key in double quotes', ':': 'a colon', ',': `a comma or ${closer}`, 'end': 'the end'};
            return {at, reason: `expected ${what[wanted]}`};
        }
        before = kind;
    }
    return null;
}

/** Valid JSON with one value on each line. Only white space changes. */
export function indented(text) {
    let result = '';
    let level = 0;
    let before;
    for (const {kind, word} of tokens(text)) {
        if (closes(kind)) level--;
        const beginsLine = closes(kind) ? !opens(before) : opens(before) || before === ',';
        if (beginsLine) result += `\n${'  '.repeat(Math.min(level, MAX_LEVELS))}`;
        result += kind === ':' ? ': ' : word;
        if (opens(kind)) level++;
        before = kind;
    }
    return text.endsWith('\n') ? `${result}\n` : result;
}
