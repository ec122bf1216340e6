package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A run in which {@link Residents} and {@link Visitors} use a cell during its {@link Maintenance}. It fails on a wrong answer, on a workload
 * that is stuck, on an error in a replica's log, or if a curve {@linkplain Curve#keepsGrowing keeps growing}.
 *
 * @param pace the time from one round of a client to its next
 */
record Soak(Duration duration, Duration pace) {
    private static final int MIN_SAMPLES = 12;
    private static final int MAX_SAMPLES = 144;
    private static final int SAMPLE_SECONDS = 30;
    private static final int MAX_MAINTENANCE_SECONDS = 120;

    /** Uses a cell that is ready. Keeps {@code samples.csv} and {@code soak.svg} in its directory up to date. */
    void run(SoakCell cell) throws Exception {
        Path samples = cell.directory.resolve("samples.csv");
        try (Residents residents = new Residents(cell);
                Visitors visitors = new Visitors(cell, residents.all);
                Workloads workloads = new Workloads()) {
            residents.start();
            visitors.prepare();
            Sampler sampler = new Sampler(cell, residents.all, samples);
            long startNanos = System.nanoTime();
            // The last move comes in time for the last third to have one leader.
            Maintenance maintenance = new Maintenance(cell, startNanos + duration.toNanos() / 10 * 6);
            residents.all.forEach(
                    each -> workloads.start(each.language.toString(), pace, round -> residents.work(each, round)));
            workloads.start("election", pace.multipliedBy(2), round -> residents.depose());
            workloads.start("visitors", pace, visitors::visit);
            workloads.start(
                    "maintenance",
                    Duration.ofSeconds(Math.min(MAX_MAINTENANCE_SECONDS, duration.toSeconds() / 3)),
                    maintenance::run);

            long count = Math.max(MIN_SAMPLES, Math.min(MAX_SAMPLES, duration.toSeconds() / SAMPLE_SECONDS));
            for (int i = 1; i <= count; i++) {
                workloads.runUntil(startNanos + duration.toNanos() / count * i);
                long second = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
                sampler.sample(second);
                Files.writeString(cell.directory.resolve("soak.svg"), Plot.of(Curve.read(samples)));
                System.out.println(second + " s, rounds served: " + workloads);
            }
            workloads.finish();
        }
        judge(Curve.read(samples));
        cell.assertNoErrorLogged();
    }

    private static void judge(List<Curve> curves) {
        curves.forEach(each -> System.out.println(each.summary()));
        List<String> growing =
                curves.stream().filter(Curve::keepsGrowing).map(Curve::summary).toList();
        assertTrue(growing.isEmpty(), "these keep growing:\n" + String.join("\n", growing));
    }
}
