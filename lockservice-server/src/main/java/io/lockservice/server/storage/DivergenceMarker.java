package io.lockservice.server.storage;

import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A record that the state of this replica differs from that of the majority although its files are intact. Its log and
 * its promises are still valid, so they stay and the replica keeps its vote. Only the state must be replaced or
 * recomputed.
 *
 * @param slot the last applied slot when the difference was found
 * @param reason what was found, for operators
 */
public record DivergenceMarker(long slot, String reason) {
    private static final Pattern TEXT = Pattern.compile("slot (\\d{1,18})\n(.*)\n", Pattern.DOTALL);

    /**
     * The record in {@code directory}, or null if there is none. If the record is damaged or cannot be read, the state
     * may differ up to the newest checkpoint, so the result has the slot of that one.
     */
    static @Nullable DivergenceMarker read(Path directory) throws IOException {
        String text;
        try {
            text = new String(Files.readAllBytes(DataFile.DIFFERS.in(directory)), StandardCharsets.UTF_8);
        } catch (NoSuchFileException none) {
            return null;
        } catch (IOException unreadable) {
            text = "its reason cannot be read: " + unreadable.getMessage();
        }
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? new DivergenceMarker(Long.parseLong(parts.group(1)), parts.group(2))
                : new DivergenceMarker(CheckpointStore.newestSlotIn(DataFile.CHECKPOINTS.in(directory)), text);
    }

    /** Durably stores this record in {@code directory}. */
    public void write(Path directory) throws IOException {
        byte[] text = ("slot " + slot + "\n" + reason + "\n").getBytes(StandardCharsets.UTF_8);
        DurableFiles.replace(DataFile.DIFFERS.in(directory), text);
    }
}
