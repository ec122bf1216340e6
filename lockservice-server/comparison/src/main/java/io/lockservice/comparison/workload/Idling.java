package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Usage;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** What the servers use while nobody uses them. The sizes are seconds. */
record Idling(String name, List<Integer> sizes) implements Workload {
    /** What the last load has left to do is done by then. */
    private static final long SETTLE_SECONDS = 10;

    @Override
    public void measure(Site site, int seconds) throws Exception {
        site.participants().close();
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        Usage before = Usage.now(site.cluster());
        TimeUnit.SECONDS.sleep(seconds);
        site.warm(name(), seconds, Rates.cores(Usage.now(site.cluster()).since(before)));
    }
}
