package io.lockservice.client.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockservice.client.Pending;
import io.lockservice.client.coordination.Waiting;
import io.lockservice.client.lock.PendingLock;
import io.vertx.core.Future;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A method with the name of a well-known blocking call must block. Otherwise a line that drops its result protects nothing. */
final class BlockingNamesTest {
    /** The calls that wait in Curator and in {@code java.util.concurrent}. A name that ends with Async says that it does not. */
    private static final Pattern BLOCKING = Pattern.compile(
            "(?!.*Async$)((await|wait|block|acquire|tryAcquire|lock|tryLock|hold|arriveAndAwait)([A-Z].*)?|enter|leave|join|take)");

    private static final List<Class<?>> UNFINISHED = List.of(
            Future.class,
            java.util.concurrent.Future.class,
            CompletionStage.class,
            Pending.class,
            PendingLock.class,
            Waiting.class);

    @Test
    void noOfferedMethodLooksAsIfItWaitsAndDoesNot() throws IOException, ClassNotFoundException {
        Set<String> found = new TreeSet<>();
        for (String offered : Files.readAllLines(Path.of("src", "test", "resources", "offered-types.txt"))) {
            // The types of the starter and the test kit are not on this class path.
            if (!offered.matches("io\\.lockservice\\.(spring|testkit)\\..*")) {
                String binaryName = offered.replaceAll("(?<=[A-Z]\\w{0,99})\\.", "\\$");
                Class<?> type = Class.forName(binaryName, false, getClass().getClassLoader());
                for (Method method : type.getMethods()) {
                    if (misleads(method)) {
                        found.add(type.getSimpleName() + "." + method.getName());
                    }
                }
            }
        }
        // These two are plain writes, which wait for no other program.
        assertThat(found)
                .as("Let the method block, or give it a name such as acquireAsync or whenLeader")
                .containsExactly("GroupMembership.join", "Membership.leave");
    }

    private static boolean misleads(Method method) {
        return BLOCKING.matcher(method.getName()).matches()
                && UNFINISHED.stream().anyMatch(type -> type.isAssignableFrom(method.getReturnType()));
    }
}
