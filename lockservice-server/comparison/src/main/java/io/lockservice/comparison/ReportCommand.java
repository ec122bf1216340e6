package io.lockservice.comparison;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code comparison report}: makes the tables again. */
@Command(name = "report", description = "Makes the tables from the results of earlier runs.")
final class ReportCommand implements Callable<Integer> {
    @Parameters(arity = "1..*", paramLabel = "FILE", description = "a results.json")
    private List<Path> files = List.of();

    @Mixin
    private ReportOptions report = new ReportOptions();

    @Override
    public Integer call() throws IOException {
        report.write(files);
        return 0;
    }
}
