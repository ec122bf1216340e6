package io.lockservice.client.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's table of events and {@link LifecycleTest} have the same rows. */
class LifecycleTableTest {
    @Test
    void eachRowHasAScenario() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../../docs/reference/lifecycle.md")).stream()
                .dropWhile(line -> !line.startsWith("| event |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.split("\\|", -1)[1].strip())
                .sorted()
                .toList();
        List<String> scenarios = Stream.of(LifecycleTest.class.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Test.class))
                .flatMap(method -> Stream.of(method.getAnnotationsByType(Row.class)))
                .map(Row::value)
                .distinct()
                .sorted()
                .toList();
        assertEquals(rows, scenarios, "Give each row of the table a test with @Row in LifecycleTest");
    }
}
