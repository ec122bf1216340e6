package io.lockservice.server.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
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
    private static final Health FAILING = new Health(Status.DOWN, FAILED.reason());
    private static final ProbeResult SKIPPED = ProbeResult.unable("it could not run");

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
                        registration,
                        drain,
                        result == null ? null : new InstanceFiles.Result(result, target, 0, null, 0),
                        null),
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
        assertEquals("nothing", after(ProbeResult.failed("once"), FAILED), "another reason has to last");
        assertEquals("down", after(FAILED));
        assertEquals("nothing", after(ProbeResult.PASSED, ProbeResult.PASSED));
        assertEquals("up", after(ProbeResult.PASSED));
    }

    @Test
    void skippedAttemptsKeepTheStatusAndTheInstance() {
        stored(FAILING, null, null);
        assertEquals("nothing", after(FAILED, FAILED));
        nowNanos += DAY_NANOS;
        assertEquals("down", after(SKIPPED, SKIPPED), "the write only notes for how long it is down");
        assertEquals("down", after(SKIPPED));

        storedAs(new InstanceFiles.Result(
                FAILING, Objects.requireNonNull(tracked.files().target()), 5, SKIPPED.reason(), 0));
        nowNanos += DAY_NANOS;
        assertEquals("nothing", after(SKIPPED));
        assertEquals("down", after(FAILED), "the result no longer says that the check is skipped");
        stored(FAILING, null, null);
        assertEquals("nothing", after(FAILED), "the time until the removal begins again");
    }

    @Test
    void aResultSurvivesARestoreButNotANewRegistration() {
        stored(null, null, null);
        String before = Objects.requireNonNull(tracked.files().target()).replace("7-", "3-");
        storedAs(new InstanceFiles.Result(Health.UP, before, 5, null, 7));
        assertEquals("nothing", after(FAILED));
        storedAs(new InstanceFiles.Result(Health.UP, before, 5, null, 4));
        assertEquals("down", after());
    }

    @Test
    void theCreatorHasTheShareOrElseTheService() {
        stored(null, null, null);
        assertEquals("/ls/paris/services/web", tracked.tenant().name());
        ServiceInstance instance =
                Objects.requireNonNull(tracked.files().registration()).instance();
        tracked.update(
                tracked.files().with(new Registration(instance, null, 7, 1, SessionOwner.endFor("ann"), 0, 0, null)),
                nowNanos);
        assertTrue(tracked.tenant().is("ann") && !tracked.tenant().is("bob"));
    }

    private void storedAs(InstanceFiles.Result result) {
        tracked.update(new InstanceFiles(tracked.files().registration(), null, result, null), nowNanos);
    }

    @Test
    void aNewLeaderRemovesNothingBeforeItsOwnChecksFail() {
        stored(FAILING, null, null);
        assertEquals("nothing", after(FAILED, FAILED));
        nowNanos += DAY_NANOS;
        tracked.forgetOutcomes();
        assertEquals("down", after(FAILED), "the write only notes for how long it is down");
        assertEquals("delete a", after(FAILED));
    }

    @Test
    void aDrainOrASessionKeepsAnInstanceThatIsDown() {
        stored(FAILING, new Drain("", true, ""), null);
        nowNanos += DAY_NANOS;
        assertEquals("nothing", after(FAILED, FAILED));
        stored(FAILING, null, null);
        assertEquals("nothing", after(FAILED), "the time counts from the end of the drain");
        stored(FAILING, null, "s1");
        nowNanos += DAY_NANOS;
        assertEquals("nothing", after(FAILED));
    }

    @Test
    void aRestartedReplicaGoesOnFromTheNotedTime() {
        stored(null, null, null);
        storedAs(downFor(Duration.ofHours(20)));
        nowNanos += Duration.ofMinutes(59).toNanos();
        assertEquals("nothing", after(FAILED, FAILED));
        nowNanos += Duration.ofHours(3).toNanos();
        assertTrue(
                written()
                        .contains(
                                "\"downMs\":" + Duration.ofMinutes(24 * 60 - 1).toMillis()),
                this::written);
        nowNanos += Duration.ofMinutes(1).toNanos();
        assertEquals("delete a", after(FAILED));
    }

    @Test
    void aDrainOrARecoveryDropsTheNotedTime() {
        stored(null, null, null);
        storedAs(downFor(Duration.ofHours(20)));
        assertEquals("up", after(ProbeResult.PASSED, ProbeResult.PASSED, ProbeResult.PASSED));
        assertFalse(written().contains("downMs"));

        InstanceFiles down = tracked.files();
        tracked.update(new InstanceFiles(down.registration(), new Drain("", true, ""), down.result(), null), nowNanos);
        assertEquals("down", after(FAILED, FAILED));
        assertFalse(written().contains("downMs"));
        tracked.update(down, nowNanos);
        assertFalse(written().contains("downMs"), "also if the drain was undone before that write");
    }

    private InstanceFiles.Result downFor(Duration time) {
        return new InstanceFiles.Result(
                FAILING, Objects.requireNonNull(tracked.files().target()), 5, null, 0, time.toMillis());
    }

    private String written() {
        Request.Transaction write = Objects.requireNonNull(tracked.write(4, nowNanos));
        return new String(((Request.WriteFile) write.then().get(0)).content().bytes(), StandardCharsets.UTF_8);
    }

    @Test
    void aResultGoesWithItsInstance() {
        stored(Health.UP, null, null);
        tracked.update(tracked.files().with(null), nowNanos);
        assertEquals("delete .check:a", after());
    }
}
