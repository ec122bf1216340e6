package io.lockservice.client.cli.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Which names an export or import leaves out, and which it cannot write. */
final class LocalRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    *.{key,pem}   | a/b.pem       | a/b.pe
                    *.[kp]e[ym]   | b.key         | b.tex
                    {a,b{c,d*}}   | x/bde         | b
                    {p/s,*.key}   | app/tls.key   | app/p/s
                    {p/s,*.key}   | p/s/x         | p/t
                    {a/,b/}       | x/b/c         | c
                    {/a,./b}      | b             | x/a
                    {a,b}{c,d}    | {a,b}{c,d}    | ab
                    {[,}],b}x     | }x            | ax
                    a[!0-9]b      | axb           | a/b
                    a[1].txt      | a[1].txt      | a2.txt
                    [2024-01]*    | [2024-01] old | 2
                    {é,*          | {é,x          | é
                    a,b}          | a,b}          | a
                    a/**/b        | a/b           | x/a/b
                    a\\b?         | a\\bé         | abc
                    """)
    void aPatternExcludesWhatItNames(String pattern, String excluded, String copied) {
        Exclusions exclusions = CommandLine.populateCommand(new Exclusions(), "--exclude", pattern);
        assertTrue(exclusions.covers(excluded));
        assertFalse(exclusions.covers(copied));
    }

    @Test
    void bracesThatGiveTooManyPatternsAreRefusedAtOnce() {
        Exception refusal = assertThrows(
                CommandLine.ParameterException.class,
                () -> CommandLine.populateCommand(new Exclusions(), "--exclude", "{a,b}".repeat(40)));
        assertTrue(String.valueOf(refusal.getMessage()).contains("more than 1000 patterns"));
    }

    @Test
    void theFileSystemIsAskedAboutARiskyName(@TempDir Path directory) throws IOException {
        LocalWriter writer = new LocalWriter(new LocalDirectory(directory));
        assertTrue(writer.accepts("x".repeat(120)));
        assertFalse(writer.accepts("x".repeat(300)));
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }
}
