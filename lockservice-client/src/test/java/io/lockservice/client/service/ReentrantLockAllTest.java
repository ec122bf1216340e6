package io.lockservice.client.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.HoldState;
import io.lockservice.LockBusyException;
import io.lockservice.LockLostException;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.lock.ThreadTransactions;
import io.lockservice.client.virtual.ThreadedProgram;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code lockAll} for a thread that already holds some of the locks, on virtual time. */
@Timeout(120)
class ReentrantLockAllTest {
    private static final String A = "/ls/local/a";
    private static final String B = "/ls/local/b";
    private static final String C = "/ls/local/c";
    private static final LockOption AGAIN = LockOption.reentrant();

    @AutoClose
    private final ThreadedProgram program = new ThreadedProgram();

    private final LockService own = LockServices.over(program.client, SessionOptions.named("own"));
    private final LockService other = LockServices.over(program.client, SessionOptions.named("other"));

    private Hold lockAll(String... names) {
        return program.get(() -> own.lockAll(List.of(names), AGAIN));
    }

    private List<String> locked() {
        program.pass(100);
        return Stream.of(A, B, C).filter(program::isLocked).toList();
    }

    private String write(Hold fence) {
        return program.get(() -> {
            try {
                own.write("/ls/local/file", "", WriteOption.fencedBy(fence));
                return "written";
            } catch (CellException refused) {
                return refused.code();
            }
        });
    }

    /** Returns the exception of a call on the program's thread. */
    private Throwable failureOf(Future<?> call) {
        program.passUntil("the call ends", 5, call::isDone);
        return call.exceptionNow();
    }

    @Test
    void theCallAcquiresAndReleasesOnlyTheMissingLocks() {
        Hold outer = program.get(() -> own.lock(B, AGAIN));
        Hold inner = lockAll(C, B, A);
        assertThat(locked()).containsExactly(A, B, C);
        assertThat(inner.name()).isEqualTo(C + ", " + B + ", " + A);
        assertThat(inner.token()).isGreaterThan(outer.token());
        assertThat(write(inner)).isEqualTo("written");

        program.run(inner::close);

        assertThat(locked()).containsExactly(B);
        assertThat(inner.state()).isEqualTo(HoldState.RELEASED);
        assertThat(write(inner)).isEqualTo("sequencer-invalid");
        assertThat(write(outer)).isEqualTo("written");
    }

    @Test
    void aCallThatMissesNoLockSendsNothingAndHasTheLargestToken() {
        program.get(() -> own.lock(B, AGAIN));
        Hold newest = lockAll(A, C);
        long slots = program.slots();
        Hold inner = lockAll(A, B);
        assertThat(inner.token()).isEqualTo(newest.token());
        program.run(inner::close);
        assertThat(program.slots()).isEqualTo(slots);
        assertThat(locked()).containsExactly(A, B, C);
    }

    @ParameterizedTest
    @ValueSource(strings = {A, B})
    void theHoldIsLostWithAnyOfItsLocks(String lost) {
        Hold outer = program.get(() -> own.lock(A, AGAIN));
        Hold inner = lockAll(A, B);
        AtomicInteger told = new AtomicInteger();
        inner.onLost(told::incrementAndGet);
        Future<Boolean> waiting = program.begin(() -> inner.waitLost(Duration.ofMinutes(10)));

        program.forceRelease(lost);

        assertThat(program.finish(waiting, 5)).isTrue();
        program.passUntil("the listener is called", 5, () -> told.get() == 1);
        assertThat(inner.state()).isEqualTo(HoldState.LOST);
        assertThat(inner.remaining()).isZero();
        assertThat(write(inner)).isEqualTo("sequencer-invalid");
        assertThat(failureOf(program.begin(() -> {
                    inner.close();
                    return true;
                })))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining(lost);
        assertThat(outer.isHeld()).isEqualTo(lost.equals(B));
        assertThat(locked()).doesNotContain(B);
    }

    @Test
    void aLossBeforeOrDuringTheWaitFailsTheCallAndLeavesNoLock() {
        program.get(() -> own.lock(A, AGAIN));
        Hold blocker = program.get(() -> other.lock(B));
        Future<Hold> waiting = program.begin(() -> own.lockAll(List.of(A, B), AGAIN));
        program.passUntil("the call waits", 5, () -> program.waiters(B) == 1);

        program.forceRelease(A);
        program.finish(CompletableFuture.runAsync(blocker::close), 5);

        assertThat(failureOf(waiting)).isInstanceOf(LockLostException.class).hasMessageContaining(A);
        assertThat(failureOf(program.begin(() -> own.lockAll(List.of(A, C), AGAIN))))
                .isInstanceOf(LockLostException.class);
        assertThat(locked()).isEmpty();
    }

    @Test
    void aCallThatFindsALockBusyKeepsOnlyTheOuterLocks() {
        Hold outer = program.get(() -> own.lock(A, AGAIN));
        program.get(() -> other.lock(C));
        assertThat(failureOf(program.begin(() -> own.tryLockAll(List.of(A, B, C), Duration.ZERO, AGAIN))))
                .isInstanceOf(LockBusyException.class);
        assertThat(locked()).containsExactly(A, C);
        assertThat(outer.isHeld()).isTrue();
    }

    @Test
    void aSharedLockIsNotUpgradedAndAFutureHasNoThread() {
        program.get(() -> own.lock(A, AGAIN, LockOption.shared()));
        assertThat(failureOf(program.begin(() -> own.lockAll(List.of(A, B), AGAIN))))
                .hasMessageContaining("would wait for itself");
        assertThatThrownBy(() -> own.async().requestLocks(List.of(B), AGAIN).join())
                .hasCauseInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aTransactionKeepsTheNewLocksButNotThoseFromBeforeItsStart() {
        Hold outer = program.get(() -> own.lock(A, AGAIN));
        List<ThreadTransactions.KeptLock> kept = new ArrayList<>();
        ThreadTransactions.Transaction transaction = new ThreadTransactions.Transaction() {
            @Override
            public void keep(ThreadTransactions.KeptLock lock) {
                kept.add(lock);
            }

            @Override
            public List<ThreadTransactions.KeptLock> kept() {
                return kept;
            }
        };
        ThreadTransactions.of(program.client).setSource(() -> transaction);
        program.run(lockAll(A, B)::close);
        program.run(lockAll(A, B, C)::close);
        assertThat(locked()).containsExactly(A, B, C);

        program.run(() -> kept.forEach(ThreadTransactions.KeptLock::completed));

        assertThat(locked()).containsExactly(A);
        assertThat(outer.isHeld()).isTrue();
    }
}
