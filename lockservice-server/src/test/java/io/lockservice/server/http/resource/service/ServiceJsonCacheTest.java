package io.lockservice.server.http.resource.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.settings.MemoryBudget;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ServiceJsonCacheTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Name WEB = new Name("/ls/paris/services/w\u00e9b");
    private static final int TIMES = 1_000;

    private final ServiceJsonCache encoded = new ServiceJsonCache();

    private static List<Registered> instances(int count, int valueChars) {
        Map<String, String> metadata = Map.of("v", "\u00e9".repeat(valueChars));
        return IntStream.range(0, count)
                .mapToObj(i ->
                        new Registered("i" + i, "s1", new ServiceInstance("10.0.0.1", 80, List.of("a"), metadata, 1)))
                .toList();
    }

    private void check(Name name, List<Registered> instances, long revision) {
        assertEquals(
                JsonText.object(json -> ServiceJson.service(json, name, instances, ServiceFilter.UP, revision)),
                encoded.service(name, instances, revision));
    }

    @Test
    void isTheSameJsonBeforeAndAfterAChange() {
        List<Registered> before = instances(3, 10);
        check(WEB, before, 7);
        check(WEB, before, 1_000);
        check(WEB, instances(2, 10), 1_001);
        check(WEB, List.of(), 1_002);
        check(new Name("/ls/paris/services/db"), before, 1_002);
    }

    @Test
    void forgetsServicesThatNeedTooMuchMemory() {
        List<Registered> large = instances(3, 1 << 19);
        check(WEB, large, 7);
        for (int i = 0; i < 4; i++) {
            check(new Name("/ls/paris/services/s" + i), large, 8 + i);
        }
        check(WEB, large, 20);
    }

    @Test
    void emptyServicesCountWithMoreThanTheirJson() {
        // The cache does not notice a change within a list, so the reply shows whether it has forgotten the service.
        List<Registered> changing = new ArrayList<>();
        check(WEB, changing, 7);
        changing.addAll(instances(1, 10));
        long budgetBytes = new MemoryBudget(Runtime.getRuntime().maxMemory()).encodedServicesBytes();
        for (long i = 0; i < budgetBytes / 200; i++) {
            encoded.service(new Name("/ls/paris/services/s" + i), List.of(), 7);
        }
        check(WEB, changing, 8);
    }

    @Test
    void aServiceThatFitsIntoNoReplyIsRefused() {
        ProblemException refused =
                assertThrows(ProblemException.class, () -> encoded.service(WEB, instances(3, 1 << 20), 1));
        assertEquals(ProblemCode.CONTENT_TOO_LARGE, refused.problem().code());
    }

    @Test
    void aReplyNeedsNoMemoryForTheInstances() {
        List<Registered> instances = instances(40, 200);
        int length = encoded.service(WEB, instances, 1).length();
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < TIMES; i++) {
            encoded.service(WEB, instances, i);
        }
        long bytes = (THREADS.getCurrentThreadAllocatedBytes() - before) / TIMES;
        assertTrue(bytes < length / 10, () -> "a reply of " + length + " bytes needs " + bytes + " bytes of memory");
    }
}
