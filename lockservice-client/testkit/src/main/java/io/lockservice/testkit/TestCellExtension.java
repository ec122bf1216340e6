package io.lockservice.testkit;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Does what {@link WithTestCell} says. */
final class TestCellExtension implements ParameterResolver, AfterEachCallback {
    TestCellExtension() {
        // JUnit creates all extensions before it calls any, so this comes before a framework starts the application.
        TestCell.shared();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCell.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return TestCell.shared();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        TestCell.shared().repair();
        TestCell.shared().closeClients();
    }
}
