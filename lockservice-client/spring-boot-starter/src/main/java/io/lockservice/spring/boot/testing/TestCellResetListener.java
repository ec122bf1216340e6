package io.lockservice.spring.boot.testing;

import io.lockservice.client.testkit.LockServiceTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;
import org.springframework.test.context.support.DependencyInjectionTestExecutionListener;

/** Ends the faults of a {@linkplain TestCellCustomizer context's cell} after each test. A cell for each test needs a context for each. */
final class TestCellResetListener extends AbstractTestExecutionListener {
    /** After a test, this comes just before {@link DirtiesContext}: an application stops faster with a cell that answers. */
    private static final int ORDER = 3_001;

    @Override
    public int getOrder() {
        return ORDER;
    }

    @Override
    public void afterTestMethod(TestContext test) {
        LockServiceTest settings = repaired(test) ? TestCellCustomizer.settingsOf(test.getTestClass()) : null;
        if (settings != null && settings.cellPerTest()) {
            test.markApplicationContextDirty(DirtiesContext.HierarchyMode.EXHAUSTIVE);
            test.setAttribute(DependencyInjectionTestExecutionListener.REINJECT_DEPENDENCIES_ATTRIBUTE, true);
        }
    }

    @Override
    public void afterTestClass(TestContext test) {
        repaired(test);
    }

    private static boolean repaired(TestContext test) {
        boolean hasCell = TestCellCustomizer.settingsOf(test.getTestClass()) != null && test.hasApplicationContext();
        if (hasCell) {
            TestCellCustomizer.of(test.getApplicationContext()).repair();
        }
        return hasCell;
    }
}
