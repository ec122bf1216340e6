package io.lockservice.comparison.result;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** The contents of a file of results. */
public record Results(List<Measurement> measurements) {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    /** Reads a file. A missing one has no results. */
    public static Results read(Path file) throws IOException {
        try {
            return Files.exists(file) ? JSON.readValue(file.toFile(), Results.class) : new Results(List.of());
        } catch (JsonProcessingException e) {
            throw new IOException(file + " has no results of this program. Delete it, or use another --out", e);
        }
    }

    /** Returns a copy with one more measurement. It replaces those of an earlier run, so that no median mixes two builds. */
    public Results with(Measurement more) {
        List<Measurement> all = new ArrayList<>(measurements);
        all.removeIf(
                each -> each.isLike(more) && each.run().beganMs() != more.run().beganMs());
        all.add(more);
        return new Results(all);
    }

    /** Replaces the file in one step, so that it is complete whenever this program is stopped. */
    public void write(Path file) throws IOException {
        Path whole = file.resolveSibling(file.getFileName() + ".new");
        JSON.writeValue(whole.toFile(), this);
        Files.move(whole, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
