package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What docs/using/spring-boot.md says about the code. */
class DocumentTest {
    private static final Path PAGE = Path.of("..", "..", "docs", "using", "spring-boot.md");
    private static final Path PROGRAM = Path.of("src/test/java/com/example/orders/OrdersApplication.java");

    @Test
    void theProgramIsTheOneThatIsTested() throws IOException {
        assertTrue(Files.readString(PAGE).contains("```java\n" + Files.readString(PROGRAM) + "```\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"leaders/Importer", "leaders/Cleaner", "accounts/Deposits", "reports/Reports"})
    void theBeansAreThoseThatAreTested(String name) throws IOException {
        String source = Files.readString(Path.of("src/test/java/com/example", name + ".java"));
        assertTrue(Files.readString(PAGE).contains(source.substring(source.indexOf("\n@") + 1)));
    }
}
