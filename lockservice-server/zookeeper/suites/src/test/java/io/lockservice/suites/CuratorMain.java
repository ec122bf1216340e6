package io.lockservice.suites;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.lockservice.suites.Results.State;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The process that runs one class of Curator's tests. A method with several sets of arguments counts as one test. */
final class CuratorMain implements TestExecutionListener {
    private final String group;

    /** The method that runs, and the first failure among its runs. */
    private @Nullable TestIdentifier method;

    private @Nullable Throwable failure;

    private CuratorMain(String group) {
        this.group = group;
    }

    /** The arguments are the class and the port of the host. */
    public static void main(String[] arguments) throws IOException {
        Host.connect(Integer.parseInt(arguments[1]));
        CuratorMain main = new CuratorMain(arguments[0].substring(arguments[0].lastIndexOf('.') + 1));
        PostDiscoveryFilter wanted = test -> FilterResult.includedIf(main.name(test.getSource())
                .map(name -> Boolean.parseBoolean(Host.ask("found", name)))
                .orElse(true));
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(arguments[0]))
                                .filters(EngineFilter.includeEngines("junit-jupiter"), wanted)
                                .build(),
                        main);
        Host.ask("done");
    }

    private Optional<String> name(Optional<TestSource> source) {
        return source.filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .map(test -> {
                    int nested = test.getClassName().indexOf('$');
                    return group + "#" + (nested < 0 ? "" : test.getClassName().substring(nested + 1) + ".")
                            + test.getMethodName();
                });
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        name(test.getSource()).ifPresent(name -> {
            Host.ask("begin", name);
            Host.ask("end", State.SKIPPED, reason);
        });
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        Optional<String> name = name(test.getSource());
        if (method == null && name.isPresent()) {
            method = test;
            failure = null;
            System.err.println("=== " + name.get());
            Host.ask("begin", name.get());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        result.getThrowable().ifPresent(thrown -> {
            thrown.printStackTrace();
            failure = failure == null ? thrown : failure;
        });
        if (method != null && method.equals(test)) {
            method = null;
            if (failure == null) {
                Host.ask("end", State.PASSED, "");
            } else {
                boolean isAborted = result.getStatus() == TestExecutionResult.Status.ABORTED;
                Host.ask("end", isAborted ? State.SKIPPED : State.FAILED, failure);
            }
        }
    }
}
