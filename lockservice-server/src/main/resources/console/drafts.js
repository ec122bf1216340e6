// Text that is not saved yet. The tab keeps it, so it outlives a visit to another page, a reload and a new login.

import {useState} from './html.js';

const PREFIX = 'lockservice-draft:';

/** The names of the nodes that have a draft. That of a new file belongs to its directory. */
export const unsaved = () => Object.keys(sessionStorage).filter(key => key.startsWith(PREFIX)).map(key => key.slice(PREFIX.length));

export const discardAll = () => unsaved().forEach(name => sessionStorage.removeItem(PREFIX + name));

/**
 * A draft has the `version` and the `original` text of the file when the edit began, the `text` now, and the `format` that the
 * user has chosen. That of a new file has no version, and the name below its directory as `leaf`.
 */
export const isChanged = draft => draft.text !== draft.original || Boolean(draft.leaf);

/** Whether the tab has another text for the node than this draft. */
export const isOutdated = (name, draft) => ![null, JSON.stringify(draft)].includes(sessionStorage.getItem(PREFIX + name));

/** Returns whether the browser had room for the draft. */
function store(name, draft) {
    sessionStorage.removeItem(PREFIX + name);
    try {
        if (draft && isChanged(draft)) sessionStorage.setItem(PREFIX + name, JSON.stringify(draft));
        return true;
    } catch {
        return false;
    }
}

/** The draft of a node or null, a function that sets it, and whether the tab keeps it. */
export function useDraft(name) {
    const [{draft, isKept}, setState] = useState(() => ({draft: JSON.parse(sessionStorage.getItem(PREFIX + name)), isKept: true}));
    return [draft, next => setState({draft: next, isKept: store(name, next)}), isKept];
}

// The browser asks before it closes a tab with a draft.
addEventListener('beforeunload', event => {
    if (unsaved().length > 0) event.preventDefault();
});
