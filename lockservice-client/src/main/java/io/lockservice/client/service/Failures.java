package io.lockservice.client.service;

import io.lockservice.CellException;
import io.lockservice.LockBusyException;
import io.lockservice.LockHolder;
import io.lockservice.LockLostException;
import io.lockservice.UnavailableException;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.VersionMismatchException;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Pending;
import io.lockservice.client.Problems;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.internal.ClientClosedException;
import io.lockservice.client.internal.Finality;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the full client's exceptions into those of {@link io.lockservice.LockService}. */
final class Failures {
    private static final String BUSY_ADVICE = "wait longer, or try again later";

    private Failures() {}

    /** Carries what a leader's work has thrown, which its caller gets as it is. */
    static final class OfWork extends RuntimeException {
        private static final long serialVersionUID = 1L;

        OfWork(Throwable thrown) {
            super(thrown);
        }
    }

    /** Carries a busy lock to the caller's thread. A {@code detail} of null stands for the cell's explanation. */
    static final class Busy extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final String name;
        final LockServiceException refusal;

        Busy(String name, LockServiceException refusal, @Nullable String detail) {
            super(detail != null ? detail : name + " is busy: " + Problems.advised(refusal, BUSY_ADVICE));
            this.name = name;
            this.refusal = refusal;
        }
    }

    static LockServiceException closed() {
        return new LockServiceException(Finality.CLIENT_CLOSED, "this client is closed");
    }

    /** The failure of a request that the close has cancelled. */
    static LockServiceException closedDuring(Throwable cancellation) {
        return cancellation.getCause() instanceof OutcomeUnknownException unknown ? unknown : closed();
    }

    /** Gives the call's refusal with this code advice that fits the method which the program has called. */
    static <T> Pending<T> advising(Pending<T> call, ProblemCode code, String advice) {
        return new Pending<>(
                call.future()
                        .recover(failure -> Future.failedFuture(
                                failure instanceof LockServiceException said && Problems.isCode(said, code)
                                        ? new LockServiceException(said.code(), Problems.advised(said, advice), said)
                                        : failure)),
                call::cancel);
    }

    /** The result has the stack of the thread that calls this. */
    static Throwable translated(Throwable failure) {
        if (failure instanceof OfWork) {
            return Objects.requireNonNull(failure.getCause());
        }
        if (failure instanceof Busy busy) {
            return busy(String.valueOf(busy.getMessage()), busy.name, busy.refusal);
        }
        if (failure instanceof ClientClosedException) {
            return translated(closed());
        }
        if (!(failure instanceof LockServiceException said)) {
            return failure;
        }
        if (said.outcomeUnknown()) {
            return new UnknownOutcomeException(said.detail(), said);
        }
        if (said instanceof NoLeaderException) {
            return new UnavailableException(said.detail() + " (" + said.code() + ")", said);
        }
        return switch (said.code()) {
            case "lock-held", "lock-delayed" -> busy(Problems.advised(said, BUSY_ADVICE), "", said);
            case "generation-mismatch" -> new VersionMismatchException(said.detail(), said);
            case "sequencer-invalid" -> new LockLostException(said.code(), said.detail(), said);
            case Finality.CLIENT_CLOSED, SessionExpiredException.CLOSED ->
                new CellException("closed", said.detail(), said);
            default -> new CellException(said.code(), said.detail(), said);
        };
    }

    private static LockBusyException busy(String detail, String name, LockServiceException refusal) {
        List<LockHolder> holders = refusal instanceof LockHeldException held
                ? held.holders().stream()
                        .map(each -> new LockHolder(each.client(), each.note(), each.token()))
                        .toList()
                : List.of();
        return new LockBusyException(detail, name, holders, refusal);
    }

    /** Throws a failure of another thread as it is. Only a leader's work has checked ones, and {@code elect} declares them. */
    @SuppressWarnings("unchecked")
    static <E extends Throwable> RuntimeException rethrow(Throwable failure) throws E {
        throw (E) failure;
    }
}
