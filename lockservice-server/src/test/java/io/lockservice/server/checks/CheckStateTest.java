package io.lockservice.server.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.server.registry.Drain;
import io.lockservice.server.registry.Health;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.InstanceFiles.Registration;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.server.registry.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class CheckStateTest {
    private static final long DAY_NANOS = Duration.ofDays(1).toNanos();
    private static final ProbeResult FAILED = ProbeResult.failed("it failed");
    private static final Health DOWN = new Health(Status.DOWN, "it failed before");

    private final CheckState tracked = new CheckState(new Name("/ls/paris/services/web/a"));
    private long nowNanos;

    private void stored(@Nullable Health result, @Nullable Drain drain, @Nullable String session) {
        HealthCheck check = HealthCheck.of(
                HealthCheck.Kind.TCP, "", each -> each == HealthCheck.Amount.PASSES ? 3 : each.standard(80));
        Registration registration = new Registration(
                new ServiceInstance("127.0.0.1", 80, List.of(), Map.of(), 1, Health.UP, check), session, 7, 1);
        String target = Objects.requireNonNull(registration.target());
        tracked.update(
                new InstanceFiles(
                        registration, drain, result == null ? null : new InstanceFiles.Result(result, target), null),
                nowNanos);
    }

    /** What is written after these outcomes. */
    private String after(ProbeResult... outcomes) {
        List.of(outcomes).forEach(tracked::count);
        Request.Transaction write = tracked.write(4, nowNanos);
        if (write == null) {
            return "nothing";
        }
        assertTrue(write.guards().contains(new Request.Guard.Epoch(4)), "a former leader must change nothing");
        return write.then().get(0) instanceof Request.WriteFile file
                ? new String(file.content().bytes(), StandardCharsets.UTF_8).split("\"", -1)[3]
                : "delete " + ((Request.OfNode) write.then().get(0)).name().leaf();
    }

    @Test
    void onlyOutcomesInARowChangeTheStatus() {
        stored(Health.UP, null, null);
        assertEquals("nothing", after(FAILED, ProbeResult.PASSED, FAILED));
        assertEquals("down", after(FAILED));
        stored(DOWN, null, null);
        assertEquals("nothing", after(FAILED), "another reason is no change of status");
        assertEquals("nothing", after(ProbeResult.PASSED, ProbeResult.PASSED));
        assertEquals("up", after(ProbeResult.PASSED));
    }

    @Test
    void whatNoOtherReplicaConfirmsCountsForNothing() {
        stored(Health.UP, null, null);
        assertEquals(
                "nothing",
                after(
                        ProbeResult.unreached("silent"),
                        ProbeResult.unreached("silent"),
                        ProbeResult.unreached("silent")));
    }

    @Test
    void aNewLeaderRemovesNothingBeforeItsOwnChecksFail() {
        stored(DOWN, null, null);
        assertEquals("nothing", after(FAILED, FAILED));
        nowNanos += DAY_NANOS;
        tracked.forgetOutcomes();
        assertEquals("nothing", after(FAILED));
        assertEquals("delete a", after(FAILED));
    }

    @Test
    void aDrainOrASessionKeepsAnInstanceThatIsDown() {
        stored(DOWN, new Drain("", true, ""), null);
        nowNanos += DAY_NANOS;
        assertEquals("nothing", after(FAILED, FAILED));
        stored(DOWN, null, null);
        assertEquals("nothing", after(FAILED), "the time counts from the end of the drain");
        stored(DOWN, null, "s1");
        nowNanos += DAY_NANOS;
        assertEquals("nothing", after(FAILED));
    }

    @Test
    void aResultGoesWithItsInstance() {
        stored(Health.UP, null, null);
        tracked.update(tracked.files().with(null), nowNanos);
        assertEquals("delete .check:a", after());
    }
}
