// Lets the search find the end of a compound name, such as `leaseMs` in `paxos.leaseMs`. People search for a key as their YAML has it,
// but mdBook splits words only at spaces and hyphens, and has no setting for that.
{
    const { Index } = window.elasticlunr;
    const load = Index.load.bind(Index);
    const endings = (text) => [...text.toLowerCase().matchAll(/\w[._/(](?=([a-z][\w./]*))/g)].map((match) => match[1]);
    Index.load = (saved) => {
        const index = load(saved);
        for (const [ref, section] of Object.entries(saved.documentStore.docs)) {
            for (const field of ['title', 'body']) {
                const words = index.index[field];
                for (const word of index.pipeline.run(endings(section[field]))) {
                    words.addToken(word, { ref, tf: words.getTermFrequency(word, ref) || 1 });
                }
            }
        }
        return index;
    };
}
