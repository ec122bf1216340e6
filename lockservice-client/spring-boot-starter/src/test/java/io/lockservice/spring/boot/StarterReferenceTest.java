package io.lockservice.spring.boot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.reference.ReferencePage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/starter.md} from the metadata that the build makes of {@link LockServiceProperties}. */
class StarterReferenceTest {
    private static final Path METADATA = Path.of("target/classes/META-INF/spring-configuration-metadata.json");

    @Test
    void thePageIsCurrent() throws IOException {
        Map<String, Map<String, String>> itemsByPrefix = new TreeMap<>();
        for (JsonNode property : new ObjectMapper().readTree(METADATA.toFile()).path("properties")) {
            String name = property.path("name").asText();
            String type = property.path("type").asText().replaceAll("<.*|\\w+\\.", "");
            String standard = property.path("defaultValue").asText().replaceAll("[\\[\\]]", "");
            List<String> facts = new ArrayList<>(List.of(type.toLowerCase(Locale.ROOT)));
            if (!standard.isEmpty()) {
                facts.add("default `" + standard + "`");
            }
            itemsByPrefix
                    .computeIfAbsent(name.substring(0, name.lastIndexOf('.')), prefix -> new TreeMap<>())
                    .put(
                            name,
                            ReferencePage.item(
                                    name, facts, property.path("description").asText()));
        }
        StringBuilder text = new StringBuilder();
        itemsByPrefix.forEach(
                (prefix, items) -> text.append("\n## " + prefix + "\n\n" + String.join("", items.values())));
        new ReferencePage("starter.md").expect("properties", text);
    }
}
