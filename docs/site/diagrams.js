// Draws the Mermaid blocks of a page. Only a page that has one loads the library, because it is large.
{
    const blocks = [...document.querySelectorAll('code.language-mermaid')];
    if (blocks.length > 0) {
        const library = document.createElement('script');
        library.src = new URL('lib/mermaid/mermaid.min.js', document.currentScript.src);
        library.onload = async () => {
            // Narrow participants keep a sequence readable on a phone.
            const sequence = { width: 90, height: 40, actorMargin: 16, diagramMarginX: 8, mirrorActors: false };
            window.mermaid.initialize({ startOnLoad: false, theme: 'neutral', sequence });
            for (const [number, block] of blocks.entries()) {
                const figure = document.createElement('div');
                figure.className = 'diagram';
                figure.innerHTML = (await window.mermaid.render(`diagram-${number}`, block.textContent)).svg;
                block.parentElement.replaceWith(figure);
            }
            // A diagram is taller than its source, and has moved the headings below it.
            document.querySelector(':target')?.scrollIntoView();
        };
        document.head.append(library);
    }
}
