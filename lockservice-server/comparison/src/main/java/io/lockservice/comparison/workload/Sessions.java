package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.SessionGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** What many sessions cost that are only kept alive. */
record Sessions(String name, Duration lease, List<Integer> sizes) implements Workload {
    static final Sessions USUAL = new Sessions("sessions", Duration.ofSeconds(Client.LEASE_SECONDS), List.of(10_000));

    /** For numbers of sessions whose keep-alives would otherwise overload a small machine. Only measured if sizes are given. */
    static final Sessions LONG = new Sessions("long-sessions", Duration.ofSeconds(30), List.of());

    private static final long LEAST_SECONDS = 20;
    private static final double BYTES_PER_KIB = 1024;

    @Override
    public void measure(Site site, int sessions) throws Exception {
        site.participants().close();
        int leader = site.cluster().leader();
        long emptyBytes = site.deployment().memoryBytes(site.cluster().process(leader));
        try (SessionGroup group = site.deployment().openSessions(sessions, lease)) {
            Usage before = Usage.now(site.cluster());
            // A session that is not renewed only shows after its lease.
            TimeUnit.SECONDS.sleep(Math.max(LEAST_SECONDS, lease.toSeconds()));
            Usage used = Usage.now(site.cluster()).since(before);
            if (group.lost() > 0) {
                throw new IllegalStateException(group.lost() + " sessions were lost");
            }
            long fullBytes = site.deployment().memoryBytes(site.cluster().process(leader));
            Map<Figure, Double> figures = Rates.cores(used);
            if (site.deployment().isMemoryExact() && fullBytes > emptyBytes) {
                figures.put(Figure.MEMORY_KIB, (fullBytes - emptyBytes) / BYTES_PER_KIB / sessions);
            }
            site.warm(name(), sessions, figures);
        }
    }
}
