package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** How much of a resource a process or a directory has used over a run. */
record Curve(String owner, Resource resource, List<Sample> samples) {
    /** Shorter parts get a larger tolerance, because caches and pools take minutes to fill and to turn over. */
    private static final long SETTLED_SECONDS = 600;

    private static final int UNSETTLED_FACTOR = 4;

    record Sample(long second, long value) {}

    /** A line of the file of samples. */
    static String line(long second, String owner, Resource resource, long value) {
        return second + "," + owner + "," + resource + "," + value + "\n";
    }

    static List<Curve> read(Path file) throws IOException {
        Map<String, Curve> curves = new LinkedHashMap<>();
        for (String line : Files.readAllLines(file)) {
            String[] fields = line.split(",", -1);
            curves.computeIfAbsent(
                            fields[1] + fields[2],
                            none -> new Curve(fields[1], Resource.valueOf(fields[2]), new ArrayList<>()))
                    .samples()
                    .add(new Sample(Long.parseLong(fields[0]), Long.parseLong(fields[3])));
        }
        return List.copyOf(curves.values());
    }

    long seconds() {
        return samples.getLast().second();
    }

    /**
     * Whether the curve rises throughout the last three quarters of the run, or throughout its last third. The first quarter is for
     * warming up. The last third has one leader, so it shows a leak that each change of leader would clear.
     */
    boolean keepsGrowing() {
        return risesIn(samples.size() / 4) || risesIn(samples.size() / 9);
    }

    /** Whether the floor rises twice in a row. A single rise is a pool that has grown once. */
    private boolean risesIn(int partSamples) {
        boolean isSettled = seconds() * partSamples / samples.size() >= SETTLED_SECONDS;
        long tolerance = resource.tolerance * (isSettled ? 1 : UNSETTLED_FACTOR);
        List<Long> floors = floors(partSamples);
        return floors.get(1) - floors.get(0) > tolerance && floors.get(2) - floors.get(1) > tolerance;
    }

    /** The lowest value in each of the last three parts. A leak lifts it, but work in progress does not. */
    private List<Long> floors(int partSamples) {
        assertTrue(partSamples > 0, "the run has too few samples to be judged; let it run longer");
        return IntStream.of(3, 2, 1)
                .mapToObj(back -> samples.stream()
                        .skip(samples.size() - (long) back * partSamples)
                        .limit(partSamples)
                        .mapToLong(Sample::value)
                        .min()
                        .orElseThrow())
                .toList();
    }

    String summary() {
        return resource.label + " of " + owner + ": at least " + floors(samples.size() / 4) + " in the last quarters, "
                + floors(samples.size() / 9) + " in the last ninths";
    }
}
