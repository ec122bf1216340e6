package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Vert.x depends on Jackson 2 and on Jackson 3, so each module must exclude the one that it does not use. */
class OneJacksonIT {
    @ParameterizedTest
    @CsvSource({
        "../target/lockctl.jar, com/fasterxml/jackson",
        "../../lockservice-server/target/lockservice-server.jar, tools/jackson"
    })
    void aRunnableJarContainsOneJackson(String path, String expected) throws IOException {
        try (ZipFile jar = new ZipFile(path)) {
            List<String> found = Stream.of("com/fasterxml/jackson", "tools/jackson")
                    .filter(root -> jar.getEntry(root + "/core/JsonParser.class") != null)
                    .toList();
            assertEquals(List.of(expected), found);
        }
    }
}
