package io.lockservice.spring.boot.testing;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceExtension;
import io.lockservice.client.testkit.LockServiceTest;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * The parameters of {@link LockServiceExtension} in a test of Spring: the {@linkplain TestCellCustomizer context's cell}, and a client
 * and a session of the test's own. The extension finds this class by its name, and asks {@link #test} whether it applies.
 */
final class SpringTestParameters implements ParameterResolver, Predicate<ExtensionContext> {
    @Override
    public boolean test(ExtensionContext context) {
        return TestCellCustomizer.settingsOf(context.getRequiredTestClass()) != null && hasSpring(context);
    }

    private static boolean hasSpring(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class).stream()
                        .anyMatch(each -> List.of(each.value()).contains(SpringExtension.class))
                || context.getParent().filter(SpringTestParameters::hasSpring).isPresent();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return !new SpringExtension().supportsParameter(parameter, context);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (AnnotationSupport.isAnnotated(context.getTestMethod(), LockServiceTest.class)) {
            throw new ParameterResolutionException("Spring's context has the cell, so a method cannot choose another:"
                    + " put @LockServiceTest on a nested class instead");
        }
        var application = (ConfigurableApplicationContext) SpringExtension.getApplicationContext(context);
        LockServiceCell cell = TestCellCustomizer.of(application);
        Class<?> type = parameter.getParameter().getType();
        if (type == LockServiceCell.class) {
            return cell;
        }
        ExtensionContext.Store store = context.getStore(ExtensionContext.Namespace.create(getClass(), cell));
        OwnClient own = store.get(OwnClient.class, OwnClient.class);
        if (own == null) {
            own = new OwnClient(application, cell, cell.client());
            store.put(OwnClient.class, own);
        }
        if (type == LockServiceClient.class) {
            return own.client();
        }
        Session session = store.get(Session.class, Session.class);
        if (session == null) {
            session = cell.session(own.client(), SessionOptions.named("test"));
            store.put(Session.class, session);
        }
        return session;
    }

    @SuppressWarnings("deprecation") // Before 5.13, JUnit closes only a CloseableResource.
    private record OwnClient(ConfigurableApplicationContext application, LockServiceCell cell, LockServiceClient client)
            implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            // A cell that has ended has closed its clients.
            if (application.isActive()) {
                cell.close(client);
            }
        }
    }
}
