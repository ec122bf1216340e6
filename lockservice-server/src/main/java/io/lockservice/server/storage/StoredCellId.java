package io.lockservice.server.storage;

import io.lockservice.replica.CellId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file with the id of a replica's cell. It is next to the journal: it moves with the data, and earlier versions ignore it. */
public final class StoredCellId {
    static final String FILE = "cell-id";

    private static final Pattern LINES = Pattern.compile("cell-id ([0-9a-f]{16})\n");

    private StoredCellId() {}

    /** The id in a data directory. It is {@link CellId#NONE} if the file is missing or damaged: the other members know the id too. */
    public static CellId read(Path directory) {
        Matcher id = LINES.matcher(CheckedText.read(file(directory)));
        return id.matches() ? new CellId(HexFormat.fromHexDigitsToLong(id.group(1))) : CellId.NONE;
    }

    /** Durably stores the id, if it has changed. The journal must exist. */
    public static void write(Path directory, CellId id) throws IOException {
        if (!id.equals(read(directory))) {
            CheckedText.write(file(directory), "cell-id " + id + "\n");
        }
    }

    private static Path file(Path directory) {
        return DataFile.JOURNAL.in(directory).resolve(FILE);
    }
}
