package io.lockservice.client.internal;

import static io.lockservice.process.Capability.LINUX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Needs root, and the tools for POSIX ACLs. */
@Tag("long")
@Needs(LINUX)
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
                    u::rw,g::rw,o::r         | u:4002:rw
                    u::rwx,g::rx,o::r        | u:4002:rx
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

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--rw-"));
        assertTrue(replaceWithoutChown().contains("would lose its group"));

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-r--"));
        assertEquals("", replaceWithoutChown());
        assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void aStrictUmaskNeitherStopsItNorLeavesAnything() throws IOException {
        assertEquals("", replaceWithout("-dac_override,-dac_read_search", "177"));
        assertEquals("", Files.readString(file));
        assertEquals("file\n", run("ls", "-A", directory.toString()));
    }

    @Test
    void aNameThatTheLocaleCannotSpellKeepsItsAclToo() throws IOException {
        Path odd = Files.writeString(Path.of(URI.create(directory.toUri() + "%FF%25s%20$x'%5C%0A")), "old");
        Files.setPosixFilePermissions(odd, PosixFilePermissions.fromString("rw-rw-r--"));
        run(Programs.require("setfacl", "acl").toString(), "-d", "-m", "u:4002:rw", directory.toString());

        FileReplacement.replace(odd, "new".getBytes(UTF_8), false);

        assertEquals("new", Files.readString(odd));
        assertEquals("", run("sh", "-c", "cd \"$0\" && getfacl --skip-base -- *", directory.toString()));
    }

    private String replaceWithoutChown() throws IOException {
        return replaceWithout("-chown", "022");
    }

    private String replaceWithout(String capabilities, String umask) throws IOException {
        return run(
                "sh",
                "-c",
                "umask $0; exec \"$@\"",
                umask,
                Programs.require("setpriv", "util-linux").toString(),
                "--bounding-set=" + capabilities,
                "--inh-caps=" + capabilities,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                Replace.class.getName(),
                file.toString());
    }

    private static String run(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Process process = Programs.withoutUsersJvmOptions(builder).start();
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
