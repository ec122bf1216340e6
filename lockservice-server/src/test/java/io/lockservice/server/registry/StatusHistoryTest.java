package io.lockservice.server.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Name;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StatusHistoryTest {
    private static final Name SERVICE = new Name("/ls/test/services/web");

    private static StatusChange at(long timeMs) {
        return new StatusChange(timeMs, StatusChange.Source.CHECK, Status.DOWN, "it failed");
    }

    @Test
    void aFlappingInstanceDoesNotPushOutOthersButManyInstancesDo() {
        RecentEntries<StatusChange> history = new RecentEntries<>(10_000);
        history.add(SERVICE.child("quiet"), at(0));
        for (int i = 1; i <= 1_000; i++) {
            history.add(SERVICE.child("flapping"), at(i));
        }
        assertEquals(List.of(at(0)), history.of(SERVICE.child("quiet")));
        assertEquals(
                RecentEntries.MAX_PER_NAME,
                history.of(SERVICE.child("flapping")).size());
        assertEquals(at(1_000), history.of(SERVICE.child("flapping")).get(0));
        assertEquals(981, history.completeSinceMs(SERVICE.child("flapping")));
        assertEquals(0, history.completeSinceMs(SERVICE.child("unknown")));

        for (int i = 0; i < 100; i++) {
            history.add(SERVICE.child("i" + i), at(i));
        }
        assertEquals(List.of(), history.of(SERVICE.child("quiet")));
        assertEquals(List.of(at(99)), history.of(SERVICE.child("i99")));
        assertEquals(1_000, history.completeSinceMs(SERVICE.child("quiet")), "the time of the newest evicted entry");
    }

    @Test
    void theLogLeavesOutWhatCameBeforeItsStartAndCountsWhatItCannotKeepUpWith() {
        List<Runnable> tasks = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        StatusLog log = new StatusLog(tasks::add, lines::add, 1_000);
        log.changed(SERVICE.child("old"), at(999), Status.DOWN);
        for (int i = 0; i < StatusLog.MAX_WAITING + 3; i++) {
            log.changed(SERVICE.child("a"), at(1_000), Status.DRAINING);
        }
        tasks.forEach(Runnable::run);

        assertEquals("instance web/a is draining; check at 1970-01-01T00:00:01Z: down (it failed)", lines.get(0));
        assertEquals(
                List.of("3 more changes of instances came too fast for the log"),
                lines.subList(StatusLog.MAX_WAITING, lines.size()));
    }
}
