package io.lockservice.spring.boot.testing;

import io.lockservice.spring.boot.election.Contender;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Lets the context of the running test lead. Spring keeps the contexts of earlier tests, and only Spring 7 pauses them. So this listener
 * takes an unused context out of the elections of the running one, until a test uses it again.
 */
final class CachedContextListener extends AbstractTestExecutionListener {
    // The monitor of this class guards these three, because Spring creates a listener for each class of tests.
    private static final Set<Contender> KNOWN = Collections.newSetFromMap(new WeakHashMap<>());
    private static final Set<Contender> PAUSED = Collections.newSetFromMap(new WeakHashMap<>());

    /** By the outermost class of the test. Several may run in parallel. */
    private static final Map<Class<?>, List<Contender>> IN_USE = new HashMap<>();

    @Override
    public void prepareTestInstance(TestContext test) {
        beforeTestMethod(test);
    }

    @Override
    public void beforeTestMethod(TestContext test) {
        // A context with a cell of its own has no rivals.
        if (test.hasApplicationContext() && !TestCellCustomizer.hasCell(test.getTestClass())) {
            List<Contender> own = new ArrayList<>();
            for (ApplicationContext each = test.getApplicationContext(); each != null; each = each.getParent()) {
                own.addAll(each.getBeansOfType(Contender.class, false, false).values());
            }
            use(test, own);
        }
    }

    @Override
    public void afterTestClass(TestContext test) {
        use(test, List.of());
    }

    private static synchronized void use(TestContext test, List<Contender> own) {
        IN_USE.put(test.getTestClass().getNestHost(), own);
        KNOWN.addAll(own);
        for (Contender other : KNOWN) {
            if (other.isRunning()
                    && own.stream().anyMatch(each -> !Collections.disjoint(each.locks(), other.locks()))
                    && IN_USE.values().stream().noneMatch(used -> used.contains(other))) {
                other.stop();
                PAUSED.add(other);
            }
        }
        own.stream().filter(PAUSED::remove).forEach(Contender::start);
    }
}
