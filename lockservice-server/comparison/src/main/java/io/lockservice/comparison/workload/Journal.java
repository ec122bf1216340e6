package io.lockservice.comparison.workload;

import io.lockservice.comparison.report.Numbers;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Results;
import io.lockservice.comparison.result.Run;
import io.lockservice.comparison.result.Subject;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Takes the measurements of one system, and adds each to the file of results at once. One that fails does not end the others. */
public final class Journal {
    private final Settings settings;
    private final Run run;
    private final Product product;
    private final Path results;
    private boolean isComplete = true;

    /** Something that is measured. */
    public interface Workload {
        /** Measures it once. */
        Map<Figure, Double> measure(int size) throws Exception;
    }

    /** Adds nothing yet. */
    public Journal(Settings settings, Run run, Product product, Path results) {
        this.settings = settings;
        this.run = run;
        this.product = product;
        this.results = results;
    }

    /** Measures something once with Java's clients, if the settings want it. */
    public void measure(Subject subject, Workload workload) {
        measure(Language.JAVA, subject, workload);
    }

    /** Measures something once, if the settings want it. */
    public void measure(Language language, Subject subject, Workload workload) {
        if (!settings.wants(subject)) {
            return;
        }
        String what = language == Language.JAVA ? subject.toString() : subject + " from " + language;
        int size = settings.sizeOf(subject);
        try {
            Map<Figure, Double> figures = new TreeMap<>(workload.measure(size));
            Results.read(results)
                    .with(new Measurement(run, product, language, subject, size, figures))
                    .write(results);
            say(what + ": "
                    + figures.entrySet().stream()
                            .map(each -> each.getKey() + " " + Numbers.text(each.getValue()))
                            .collect(Collectors.joining(", ")));
        } catch (Exception failure) {
            isComplete = false;
            say(what + " was not measured: " + failure);
        }
    }

    /** Shows a line, with the seconds since the run began. */
    public void say(String line) {
        System.out.printf("%5d s  %-19s %s%n", (System.currentTimeMillis() - run.beganMs()) / 1_000, product, line);
    }

    /** Whether no measurement has failed. */
    public boolean isComplete() {
        return isComplete;
    }
}
