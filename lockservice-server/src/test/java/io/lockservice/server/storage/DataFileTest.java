package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DataFileTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)(?:<n>)?/?` \\| (\\w+) \\|");

    @Test
    void theManualDescribesEachFile() throws IOException {
        String manual = Files.readString(Path.of("../docs/changing/formats.md"));
        int start = manual.indexOf("\n## Data directory");
        assertEquals(
                Stream.of(DataFile.values())
                        .map(each -> each.fileName() + " " + (each.isData() ? "moves" : "stays"))
                        .toList(),
                ROW.matcher(manual.substring(start, manual.indexOf("\n#", start + 1)))
                        .results()
                        .map(row -> row.group(1) + " " + row.group(2))
                        .toList());
    }
}
