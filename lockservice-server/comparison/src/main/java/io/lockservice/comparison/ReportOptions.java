package io.lockservice.comparison;

import io.lockservice.comparison.report.Report;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** Where files go. */
final class ReportOptions {
    @Option(
            names = "--out",
            paramLabel = "DIRECTORY",
            description = "for results.json, tables.md and the data of the servers; default target/comparison")
    private Path out = Path.of("target/comparison");

    /** Returns the directory for all files, and creates it if it is missing. */
    Path directory() throws IOException {
        return Files.createDirectories(out);
    }

    /** Writes the tables for these results, and prints them. */
    void write(List<Path> files) throws IOException {
        Set<String> about = new LinkedHashSet<>();
        List<Measurement> all = new ArrayList<>();
        for (Path each : files) {
            Results results = Results.read(each);
            about.addAll(results.about());
            all.addAll(results.measurements());
        }
        System.out.println(Report.write(List.copyOf(about), all, directory().resolve("tables.md")));
    }
}
