package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What docs/using/spring-boot.md says about the code. */
class DocumentTest {
    private static final Path PAGE = Path.of("..", "..", "docs", "using", "spring-boot.md");
    private static final Path PROGRAM = Path.of("src/test/java/com/example/orders/OrdersApplication.java");
    private static final Path PROPERTIES = Path.of("target/classes/META-INF/spring-configuration-metadata.json");

    @Test
    void theProgramIsTheOneThatIsTested() throws IOException {
        assertTrue(Files.readString(PAGE).contains("```java\n" + Files.readString(PROGRAM) + "```\n"));
    }

    /** The build makes the descriptions for editors from the comments. */
    @Test
    void everyPropertyIsListed() throws IOException {
        String page = Files.readString(PAGE);
        List<String> missing = new ArrayList<>();
        for (JsonNode property :
                new ObjectMapper().readTree(PROPERTIES.toFile()).path("properties")) {
            String standard = property.path("defaultValue").asText().replaceAll("[\\[\\]]", "");
            String row = "| `" + property.path("name").asText() + "` |"
                    + (standard.isEmpty() ? "" : " `" + standard + "`") + " | "
                    + property.path("description").asText() + " |\n";
            if (!page.contains(row)) {
                missing.add(row);
            }
        }
        assertEquals(List.of(), missing);
    }
}
