// Makes the copy button of a transcript take only the commands, so that a shell gets no prompts and no output.
// mdBook reads a block's text through the function that this script replaces.
{
    const wholeText = window.playground_text;
    // A command follows `$ `. It continues on the next line after a backslash, and inside single quotes.
    const command = /(?<=^\$ )(?:'[^']*'|\\\n|.)*/gm;
    window.playground_text = (...block) => {
        const text = wholeText(...block);
        return text.match(command)?.join('\n') ?? text;
    };
}
