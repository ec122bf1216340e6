package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Measurement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes what the figures show. */
public final class Report {
    private Report() {}

    /**
     * Writes the tables into the file {@code tables}.
     *
     * @param about lines about the machine and the versions
     * @return the tables
     */
    public static String write(List<String> about, List<Measurement> measurements, Path tables) throws IOException {
        Summary summary = new Summary(measurements);
        Tables all = new Tables(summary);
        String text = """
                %s

                %s
                In the first minute:

                %s
                All figures, as medians of the rounds. A star means that other processes used the processors in most rounds.

                %s%s""".formatted(
                        String.join(" · ", about),
                        all.comparison() + all.costs() + all.loop() + all.zooKeeperClients(),
                        all.firstMinute(),
                        all.details(),
                        all.profile());
        Files.writeString(tables, text);
        return text;
    }
}
