package io.lockservice.client.testkit;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Decides which cell, client and session a test or a class of tests gets. They are kept in JUnit's stores, so JUnit closes them
 * also if a test is skipped or its constructor fails.
 */
final class CellScope {
    private final Optional<LockServiceTest> settings;

    /** The cell lives as long as this class or test. */
    private final ExtensionContext ofCell;

    /** A new client and a new session live as long as this class or test. */
    private final ExtensionContext ofClient;

    private CellScope(ExtensionContext owner, ExtensionContext user) {
        this.settings = annotation(owner);
        this.ofCell = isPerTest(owner) ? user : owner;
        this.ofClient = user;
    }

    /** Returns the scope for the methods of a test or a class. */
    static CellScope of(ExtensionContext context) {
        return new CellScope(owner(context), context);
    }

    /** Returns the scope for a constructor of {@code type}, which is the class of the test or encloses it. */
    static CellScope ofConstructor(Class<?> type, ExtensionContext context) {
        if (owner(context).getTestMethod().isPresent()) {
            return of(context);
        }
        ExtensionContext ofType = context;
        for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
            if (type.equals(at.getElement().orElse(null))) {
                ofType = at;
                break;
            }
        }
        ExtensionContext owner = owner(ofType);
        if (!isPerTest(owner)) {
            return new CellScope(owner, ofType);
        }
        if (context.getTestMethod().isEmpty()) {
            throw new ParameterResolutionException("with cellPerTest, the constructor of " + type.getName()
                    + " gets a cell only with the lifecycle PER_METHOD and JUnit 5.12 or later;"
                    + " move the parameter to a @BeforeEach method");
        }
        return new CellScope(owner, context);
    }

    /** Returns the nearest test or class with {@link LockServiceTest}, otherwise the outermost class. */
    private static ExtensionContext owner(ExtensionContext context) {
        ExtensionContext owner = context;
        for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
            // A parameterized class has a context for each run, below one for all runs.
            boolean isSameClass =
                    at.getTestMethod().isEmpty() && at.getElement().equals(owner.getElement());
            if (at.getTestClass().isEmpty() || (annotation(owner).isPresent() && !isSameClass)) {
                break;
            }
            owner = at;
        }
        return owner;
    }

    private static Optional<LockServiceTest> annotation(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), LockServiceTest.class);
    }

    private static boolean isPerTest(ExtensionContext owner) {
        return annotation(owner).filter(LockServiceTest::cellPerTest).isPresent();
    }

    /** Returns the cell, and starts it on the first call. */
    LockServiceCell cell() {
        return kept(ofCell, LockServiceCell.class, this::start, LockServiceCell::close);
    }

    private LockServiceCell start() {
        LockServiceCell.Builder builder = LockServiceCell.builder();
        settings.ifPresent(wanted -> builder.replicas(wanted.replicas())
                .leaderLeaseMs(wanted.leaderLeaseMs())
                .secured(wanted.secured()));
        return builder.start();
    }

    LockServiceClient client() {
        LockServiceCell cell = cell();
        // A cell that ends too closes its clients itself, and does not wait for replicas that the test has killed.
        return kept(ofClient, LockServiceClient.class, cell::client, isShared() ? cell::close : _ -> {});
    }

    Session session() {
        LockServiceClient client = client();
        return kept(ofClient, Session.class, () -> cell().session(client, SessionOptions.named("test")), _ -> {});
    }

    /** Ends the faults of a cell that has been started and that others will use. */
    void repairIfShared() {
        if (isShared() && store(ofCell).get(LockServiceCell.class) != null) {
            cell().repair();
        }
    }

    private boolean isShared() {
        return !ofCell.getUniqueId().equals(ofClient.getUniqueId());
    }

    /** Returns the object of this context or of an enclosing one, and makes it if there is none. */
    private <T> T kept(ExtensionContext context, Class<T> type, Supplier<T> make, Consumer<T> end) {
        // JUnit 5 and 6 have no common method for this that is not deprecated.
        synchronized (context) {
            Kept present = store(context).get(type, Kept.class);
            if (present == null) {
                T made = make.get();
                present = new Kept(made, () -> end.accept(made));
                store(context).put(type, present);
            }
            return type.cast(present.value());
        }
    }

    /** Every cell has a namespace, so that nobody finds the client of another cell. */
    private ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(CellScope.class, ofCell.getUniqueId()));
    }

    @SuppressWarnings("deprecation") // Before 5.13, JUnit closes only a CloseableResource.
    private record Kept(Object value, Runnable end) implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            end.run();
        }
    }
}
