package io.lockservice.comparison.result;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The contents of a file of results.
 *
 * @param about lines about the machine and the versions
 */
public record Results(List<String> about, List<Measurement> measurements) {
    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    /** Reads a file. */
    public static Results read(Path file) throws IOException {
        return JSON.readValue(file.toFile(), Results.class);
    }

    /** Returns a copy with more lines about the machine and the versions. */
    public Results about(List<String> lines) {
        return new Results(
                Stream.concat(about.stream(), lines.stream()).distinct().toList(), measurements);
    }

    /** Returns a copy with one more measurement. */
    public Results with(Measurement more) {
        List<Measurement> all = new ArrayList<>(measurements);
        all.add(more);
        return new Results(about, all);
    }

    /** Replaces the file in one step, so that it is complete whenever this program is stopped. */
    public void write(Path file) throws IOException {
        Path whole = file.resolveSibling(file.getFileName() + ".new");
        JSON.writeValue(whole.toFile(), this);
        Files.move(whole, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
