package io.lockservice.client.cli;

import static io.lockservice.process.Capability.EXECUTABLE_FILES;
import static io.lockservice.process.Capability.POSIX_MODES;
import static io.lockservice.process.Capability.SHELL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Needs(SHELL)
@Tag("long")
class EditCommandTest extends CommandTest {
    private static final String NAME = "/ls/local/app/K\u00e4se it's.yaml";

    private Ran edit(String editor) {
        return Ran.with(
                Map.of(
                        "LOCKSERVICE_CELL",
                        String.join(",", cell.urls()),
                        "EDITOR",
                        editor,
                        "TMPDIR",
                        directory.toString()),
                "",
                "edit",
                NAME);
    }

    /** An editor that is a function of the shell. */
    private Ran script(String body) {
        return edit("edit() { " + body + "; }; edit");
    }

    private String content() {
        return run("cat", NAME).done().out();
    }

    private List<String> drafts() throws IOException {
        return LocalFiles.of(directory).entrySet().stream()
                .filter(each -> each.getKey().endsWith(".yaml"))
                .map(Map.Entry::getValue)
                .toList();
    }

    @BeforeEach
    void write() {
        Ran.of(cell.urls(), "# old\r\n", "put", "-p", NAME).done();
    }

    @Test
    void theTextIsSavedAsItIsAndTheCopyGoes() throws IOException {
        assertTrue(script("printf 'a: 1' >> \"$1\"").done().out().contains("11 bytes, version"));
        assertEquals("# old\r\na: 1", content());
        assertEquals(Map.of(), LocalFiles.of(directory));
    }

    @Test
    @Needs({POSIX_MODES, EXECUTABLE_FILES})
    void anEditorMayHaveSpacesInItsPathAndTheFileMayBeNew() throws IOException {
        run("rm", "-r", "/ls/local/app").done();
        Path editor = Files.writeString(directory.resolve("my editor"), "#!/bin/sh\nprintf new > \"$1\"\n");
        Files.setPosixFilePermissions(editor, PosixFilePermissions.fromString("rwx------"));

        edit(editor.toString()).succeeded();

        assertEquals("new", content());
    }

    @Test
    void nothingIsWrittenWithoutAChange() {
        String stat = run("stat", NAME).out();
        assertEquals("not changed\n", edit("true").succeeded().out());
        edit("false").failed(1, "the editor exited with status 1");
        script(": > \"$1\"").failedAfterWaiting(1, "the text is empty");
        assertEquals(stat, run("stat", NAME).out());
    }

    @Test
    void theTextStaysIfTheEditorFails() throws IOException {
        script("printf mine > \"$1\"; exit 3").failedAfterWaiting(1, "Your text stays in " + directory);
        assertEquals(List.of("mine"), drafts());
        assertEquals("# old\r\n", content());
    }

    @Test
    void bothTextsStayIfAnotherWasFaster() throws Exception {
        Ran ran = whileEditing(() -> Ran.of(cell.urls(), "theirs", "put", NAME).done());

        ran.failed(1, "somebody else has changed");
        assertTrue(ran.err().contains(".2 '/ls/local/app/K\u00e4se it'\\''s.yaml' " + directory), ran::toString);
        assertEquals(List.of("mine"), drafts());
        assertEquals("theirs", content());
    }

    @Test
    void theTextStaysIfTheFileIsGone() throws Exception {
        whileEditing(() -> run("rm", NAME).done()).failed(1, "somebody else has deleted");
        assertEquals(List.of("mine"), drafts());
    }

    /** The editor waits at a named pipe until the action is done. */
    private Ran whileEditing(Runnable action) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        CompletableFuture<Ran> editing = CompletableFuture.supplyAsync(
                () -> script("printf mine > \"$1\"; cat '" + pipe + "'"), task -> new Thread(task).start());
        try (OutputStream held = Files.newOutputStream(pipe)) {
            action.run();
            held.flush();
        }
        Files.delete(pipe);
        return editing.get();
    }
}
