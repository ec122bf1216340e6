package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.SessionGroup;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** What many sessions cost that are only kept alive. */
record Sessions(Duration lease) {
    static final Sessions USUAL = new Sessions(Duration.ofSeconds(Client.LEASE_SECONDS));

    /** For numbers of sessions whose keep-alives would otherwise overload a small machine. */
    static final Sessions LONG = new Sessions(Duration.ofSeconds(30));

    private static final long MIN_SECONDS = 20;
    private static final double BYTES_PER_KIB = 1024;

    Map<Figure, Double> measure(Site site, int sessions) throws Exception {
        site.participants().close();
        int leader = site.cluster().leader();
        long emptyBytes = site.deployment().memoryBytes(site.cluster().process(leader));
        try (SessionGroup group = site.deployment().openSessions(sessions, lease)) {
            Usage before = Usage.now(site.cluster());
            // A session that is not renewed only shows after its lease.
            TimeUnit.SECONDS.sleep(Math.max(MIN_SECONDS, lease.toSeconds()));
            Usage used = Usage.now(site.cluster()).since(before);
            if (group.lost() > 0) {
                throw new IllegalStateException(group.lost() + " sessions were lost");
            }
            long fullBytes = site.deployment().memoryBytes(site.cluster().process(leader));
            Map<Figure, Double> figures = Rates.cores(used);
            if (site.deployment().isMemoryExact() && fullBytes > emptyBytes) {
                figures.put(Figure.MEMORY_KIB, (fullBytes - emptyBytes) / BYTES_PER_KIB / sessions);
            }
            return figures;
        }
    }
}
