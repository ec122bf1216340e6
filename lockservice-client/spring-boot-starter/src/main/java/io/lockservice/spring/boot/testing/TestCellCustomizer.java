package io.lockservice.spring.boot.testing;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Gives the context of a test with {@link LockServiceTest} a cell. The cell lives as long as the context, because Spring keeps
 * that for other classes of tests. They get it if their settings are equal.
 */
public record TestCellCustomizer(LockServiceTest settings) implements ContextCustomizer {
    private static final String BEAN = "lockServiceCell";

    /** The name of the application's client and network, and its principal in a secured cell. */
    private static final String APPLICATION = "application";

    static @Nullable LockServiceTest settingsOf(Class<?> test) {
        return TestContextAnnotationUtils.findMergedAnnotation(test, LockServiceTest.class);
    }

    /** Whether this class is a test that gets a cell. */
    public static boolean hasCell(Class<?> test) {
        return settingsOf(test) != null;
    }

    static LockServiceCell of(ApplicationContext context) {
        return context.getBean(BEAN, LockServiceCell.class);
    }

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        // A child context has the cell of its parent.
        LockServiceCell cell = context.containsBean(BEAN) ? of(context) : startedIn(context);
        String urls = String.join(",", cell.network(APPLICATION).urls());
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(BEAN, Map.of("lockservice.urls", urls)));
        // A test has no callers to wait for, unless it says so.
        context.getEnvironment()
                .getPropertySources()
                .addLast(new MapPropertySource(BEAN + "Defaults", Map.of("lockservice.registration.drain-time", "0s")));
    }

    private LockServiceCell startedIn(ConfigurableApplicationContext context) {
        LockServiceCell cell = LockServiceCell.builder()
                .replicas(settings.replicas())
                .leaderLeaseMs(settings.leaderLeaseMs())
                .secured(settings.secured())
                .start();
        DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
        beans.registerSingleton(BEAN, cell);
        beans.registerSingleton(BEAN + "Access", (TestCellConnector) options -> cell.client(APPLICATION, options));
        // Registered first, and under a name of no bean, so it comes last.
        beans.registerDisposableBean(BEAN + "End", cell::close);
        return cell;
    }

    /** Spring's test framework asks this for every class of tests. */
    static final class Factory implements ContextCustomizerFactory {
        @Override
        public @Nullable ContextCustomizer createContextCustomizer(
                Class<?> test, List<ContextConfigurationAttributes> attributes) {
            LockServiceTest settings = settingsOf(test);
            return settings == null ? null : new TestCellCustomizer(settings);
        }
    }
}
