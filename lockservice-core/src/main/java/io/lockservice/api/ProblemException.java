package io.lockservice.api;

/**
 * Reports a {@link Problem} found while decoding or validating. Has no stack trace, because it is a reply and not a
 * fault.
 */
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Problem problem;

    /** An exception that carries {@code problem}. */
    public ProblemException(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    /** Creates an exception whose problem has only a code and a detail message. */
    public ProblemException(ProblemCode code, String detail) {
        this(new Problem(code, detail));
    }

    /** The problem. */
    public Problem problem() {
        return problem;
    }
}
