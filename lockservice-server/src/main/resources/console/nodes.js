// What the parts of the page Names know about nodes and their names.

import {get, inUrl} from './api.js';
import {dateAndTime} from './parts.js';

export const lastPart = name => name.slice(name.lastIndexOf('/') + 1);

export const parentOf = name => name.slice(0, name.lastIndexOf('/'));

/** Changes with the content, and if the node is created again. */
export const versionOf = node => `${node.instance}.${node.contentGeneration}`;

/**
 * The header that allows a change only if the node has `version`, or for null only if there is no node. It is made from the
 * stat, because a proxy that compresses replies makes their ETag weak.
 */
export const onlyIf = version => (version === null ? {'If-None-Match': '*'} : {'If-Match': `"${version}"`});

/** Who wrote a node last and when, as far as that is known: " by ada at 2030-01-02 03:04:05". */
export const byWhom = ({modifiedBy, modifiedAt}) =>
    `${modifiedBy ? ` by ${modifiedBy}` : ''}${modifiedAt ? ` at ${dateAndTime(modifiedAt)}` : ''}`;

/** The audit log records changes of ACL files and of instances, but not those of other files. */
export const isAudited = name => /^\/ls\/[^/]+\/(acl|services)(\/|$)/.test(name);

/** What is wrong with a name below a directory, or '' if nothing is. A browser would resolve `..` before the cell could refuse it. */
export function leafFault(leaf) {
    const parts = leaf.split('/');
    if (leaf === '') return 'Give it a name.';
    if (parts.includes('')) return 'Give the name below this directory. A slash may stand only between two parts of it.';
    if (parts.includes('.') || parts.includes('..')) return 'No part of a name may be . or .. alone.';
    return parts.some(part => part !== part.trim()) ? 'The name, or a part of it, begins or ends with a space. Remove the space.' : '';
}

/** The stat of a node with its content, or null if there is no such node. The content of `known` is not loaded again. */
export async function readNode(name, known, signal) {
    const path = `v1/nodes${inUrl(name)}`;
    try {
        if (known) {
            const stat = await get(path, signal);
            if (versionOf(stat) === versionOf(known)) return {...stat, content: known.content, contentBase64: known.contentBase64};
        }
        return await get(`${path}?content=true`, signal);
    } catch (problem) {
        if (problem.code === 'no-such-node') return null;
        throw problem;
    }
}
