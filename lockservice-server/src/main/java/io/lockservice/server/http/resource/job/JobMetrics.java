package io.lockservice.server.http.resource.job;

import io.lockservice.api.JobFile;
import io.lockservice.api.Name;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.text.JsonString;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reports overdue jobs for {@code /metrics}. The count includes all jobs, so that the alert works for a monitoring principal that may read
 * none. A job appears by name only if the caller may read it.
 */
public record JobMetrics(String cell, int replicaId, ReplicaView replica) {
    private static final String COUNT = "lockservice_jobs_overdue";
    private static final String SECONDS = "lockservice_job_overdue_seconds";

    private static final String COUNT_HEADER =
            "# HELP " + COUNT + " Scheduled jobs that have not succeeded in time\n# TYPE " + COUNT + " gauge\n";
    private static final String SECONDS_HEADER = "# HELP " + SECONDS
            + " How long a job has been overdue, by `name`, for the first 100 overdue jobs that the caller may read\n# TYPE "
            + SECONDS + " gauge\n";

    /** The lines that describe the metrics to Prometheus. */
    public static final String HEADERS = COUNT_HEADER + SECONDS_HEADER;

    private static final int MAX_NAMED = 100;

    private record Seen(JobFile file, boolean isReadable) {}

    /** Collects the records on the replica's event loop. The result parses them and writes the text, on any thread. */
    public Supplier<String> read(String principal) {
        List<Seen> all = replica.jobs(Name.root(cell), null)
                .map(file -> new Seen(file, replica.mayRead(file.name(), principal)))
                .toList();
        return () -> text(all, System.currentTimeMillis());
    }

    /** Names have no control characters, so JSON quotes them in the same way as Prometheus. */
    private String text(List<Seen> all, long nowMs) {
        String labels = "{cell=" + JsonString.of(cell) + ",replica=\"" + replicaId + '"';
        StringBuilder named = new StringBuilder();
        int overdueCount = 0;
        int namedCount = 0;
        for (Seen each : all) {
            Job job = JobFormat.read(each.file().content());
            long overdueMs = job == null ? 0 : job.overdueForMs(nowMs);
            overdueCount += overdueMs > 0 ? 1 : 0;
            if (overdueMs > 0 && each.isReadable() && namedCount++ < MAX_NAMED) {
                named.append(SECONDS + labels + ",name="
                        + JsonString.of(each.file().name().path()) + "} " + overdueMs / 1e3 + "\n");
            }
        }
        return COUNT_HEADER + COUNT + labels + "} " + overdueCount + "\n" + SECONDS_HEADER + named;
    }
}
