package io.lockservice.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Needs root, and the tools for POSIX ACLs. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class FileReplacementTest {
    private final Path directory;
    private final Path file;

    FileReplacementTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.file = Files.writeString(directory.resolve("file"), "the old content");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    u::rw,u:4001:r,g::-,o::- | u::rwx,g::rx,o::rx
                    u::rw,u:4001:-,g::r,o::r | u:4002:r
                    u::r,g::r,o::-           | u:4002:r
                    """)
    void aFileKeepsExactlyItsAcl(String acl, String ofDirectory) throws IOException {
        String setfacl = Programs.require("setfacl", "acl").toString();
        run(setfacl, "--set", acl, file.toString());
        run(setfacl, "-d", "-m", ofDirectory, directory.toString());
        String before = run("getfacl", file.toString());

        FileReplacement.replace(file, "new".getBytes(UTF_8), false);

        assertEquals(before, run("getfacl", file.toString()));
        assertEquals("new", Files.readString(file));
    }

    @Test
    void aGroupThatCannotBeKeptIsRefusedWhereItDecidesWhoReads() throws IOException {
        Files.setAttribute(file, "unix:gid", 4_712);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertTrue(replaceWithoutChown().contains("would lose its group"));
        assertEquals("the old content", Files.readString(file));

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-r--"));
        assertEquals("", replaceWithoutChown());
        assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    private String replaceWithoutChown() throws IOException {
        return run(
                Programs.require("setpriv", "util-linux").toString(),
                "--bounding-set=-chown",
                "--inh-caps=-chown",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Replace.class.getName(),
                file.toString());
    }

    private static String run(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.onExit().join().exitValue(), said);
        return said;
    }

    /** Prints why it could not replace a file. */
    static final class Replace {
        private Replace() {}

        public static void main(String[] arguments) {
            try {
                FileReplacement.replace(Path.of(arguments[0]), new byte[0], false);
            } catch (IOException refused) {
                System.out.print(refused.getMessage());
            }
        }
    }
}
