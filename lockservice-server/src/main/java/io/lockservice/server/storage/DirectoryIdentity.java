package io.lockservice.server.storage;

import io.lockservice.server.storage.files.Crc32c;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.server.storage.files.UnreadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/**
 * Which replica a data directory belongs to, as text that an operator can read. The file is replaced as a whole at
 * every start.
 *
 * @param cell the name of the cell
 * @param replicaId the replica
 * @param dataIncarnation a random number, not 0, created with the data
 * @param incarnation the incarnation of the last process that used the directory. Each start increments it
 * @param journalMade whether the journal was created, so that a missing one is an error
 * @param restoredSlot the slot of the checkpoint that a restore put here, which must not be missing. 0 if there was no
 *     restore, or once the journal exists
 * @param restoredRevision the revision of the cell in that backup, 0 if it is not known
 */
public record DirectoryIdentity(
        String cell,
        int replicaId,
        long dataIncarnation,
        long incarnation,
        boolean journalMade,
        long restoredSlot,
        long restoredRevision) {
    static final int FORMAT_VERSION = 1;

    private static final String FIRST_WORD = "lockservice-data ";
    private static final String RESTORED = "restored-";
    private static final List<String> KEYS =
            List.of("cell ", "replica ", "data-incarnation ", "incarnation ", "journal ", "crc32c ");

    /** Upper bound of the random part of a new directory's first process incarnation: 1024 seconds, about 17 minutes. */
    private static final int FIRST_NUMBERS = 1 << 10;

    /** The identity for a new data directory. */
    public static DirectoryIdentity create(String cell, int replicaId) {
        SecureRandom random = new SecureRandom();
        // The clock makes this number probably larger than any that the peers have seen from a lost directory of this
        // replica. A process with a smaller number must first ask the leader for another. The unit is a second, because
        // no replica restarts every second for years. The random part keeps the numbers distinct on machines whose
        // clock shows the same time after each boot.
        long process = System.currentTimeMillis() / 1_000 + random.nextInt(FIRST_NUMBERS);
        return new DirectoryIdentity(cell, replicaId, newDataIncarnation(random), process, false, 0, 0);
    }

    private static long newDataIncarnation(SecureRandom random) {
        long number = random.nextLong();
        while (number == 0) {
            number = random.nextLong();
        }
        return number;
    }

    /** An identity in the place of a lost one, for data that exist. Its incarnation is larger than all earlier ones. */
    public static DirectoryIdentity recreate(String cell, int replicaId, long dataIncarnation) {
        return new DirectoryIdentity(
                cell, replicaId, dataIncarnation, create(cell, replicaId).incarnation + FIRST_NUMBERS, true, 0, 0);
    }

    /**
     * The identity in {@code directory}.
     *
     * @throws DamagedIdentity if the file is damaged, or the disk cannot return it
     */
    public static DirectoryIdentity read(Path directory) throws IOException {
        Path file = DataFile.IDENTITY.in(directory);
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (IOException failed) {
            IOException why = UnreadableFile.orOther(file.toString(), failed);
            if (why instanceof UnreadableFile) {
                throw new DamagedIdentity(why.getMessage() + ". " + DamagedIdentity.WHAT_TO_DO, why);
            }
            throw why;
        }
        return decode(bytes, file.toString());
    }

    /** The incarnation of the last process that used the data in {@code directory}, or 0 if it is not known. */
    public static long incarnationIn(Path directory) throws IOException {
        try {
            return DataFile.IDENTITY.isIn(directory) ? read(directory).incarnation() : 0;
        } catch (DamagedIdentity unknown) {
            return 0;
        }
    }

    /** Replaces the identity in {@code directory}. After a crash, the file has either the old or the new content. */
    public void write(Path directory) throws IOException {
        DurableFiles.replace(DataFile.IDENTITY.in(directory), encode());
    }

    /** The identity after another start. */
    DirectoryIdentity started() {
        return new DirectoryIdentity(
                cell, replicaId, dataIncarnation, incarnation + 1, journalMade, restoredSlot, restoredRevision);
    }

    /** The identity with an incarnation of at least {@code other}. */
    public DirectoryIdentity after(long other) {
        return new DirectoryIdentity(
                cell,
                replicaId,
                dataIncarnation,
                Math.max(incarnation, other),
                journalMade,
                restoredSlot,
                restoredRevision);
    }

    /** The identity after the journal was created. */
    DirectoryIdentity withJournal() {
        return new DirectoryIdentity(cell, replicaId, dataIncarnation, incarnation, true, 0, 0);
    }

    /** The identity after a restore put a checkpoint of {@code slot} here, from a backup of {@code revision}. */
    public DirectoryIdentity restoredAt(long slot, long revision) {
        return new DirectoryIdentity(cell, replicaId, dataIncarnation, incarnation, false, slot, revision);
    }

    /** Earlier versions read everything except "yes" as "no". */
    private String journal() {
        if (journalMade) {
            return "yes";
        }
        return restoredSlot > 0 ? RESTORED + restoredSlot + "-" + restoredRevision : "no";
    }

    /** The content of the file. */
    public byte[] encode() {
        HexFormat hex = HexFormat.of();
        List<String> values = List.of(
                cell,
                Integer.toString(replicaId),
                hex.toHexDigits(dataIncarnation),
                Long.toString(incarnation),
                journal());
        StringBuilder text =
                new StringBuilder(FIRST_WORD).append(FORMAT_VERSION).append('\n');
        for (int i = 0; i < values.size(); i++) {
            text.append(KEYS.get(i)).append(values.get(i)).append('\n');
        }
        String crc = crc(text);
        text.append(KEYS.get(values.size())).append(crc).append('\n');
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Reads the result of {@link #encode}. {@code file} is for error messages. */
    static DirectoryIdentity decode(byte[] bytes, String file) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        List<String> lines = text.lines().toList();
        String crcKey = KEYS.getLast();
        int crcLine = text.lastIndexOf(crcKey);
        // Check this before the format, so that a damaged digit is not mistaken for another format.
        if (crcLine < 0 || !lines.getLast().equals(crcKey + crc(text.substring(0, crcLine)))) {
            throw damaged(file);
        }
        refuseOtherFormat(lines.getFirst(), file);
        if (lines.size() != KEYS.size() + 1) {
            throw damaged(file);
        }
        String journal = value(lines, 4, file);
        String[] restored = journal.startsWith(RESTORED)
                ? journal.substring(RESTORED.length()).split("-", 2)
                : new String[0];
        try {
            return new DirectoryIdentity(
                    value(lines, 0, file),
                    Integer.parseInt(value(lines, 1, file)),
                    HexFormat.fromHexDigitsToLong(value(lines, 2, file)),
                    Long.parseLong(value(lines, 3, file)),
                    journal.equals("yes"),
                    restored.length > 0 ? restoredSlot(restored[0]) : 0,
                    restored.length > 1 ? Long.parseLong(restored[1]) : 0);
        } catch (IllegalArgumentException notANumber) {
            throw damaged(file);
        }
    }

    private static long restoredSlot(String text) {
        long slot = Long.parseLong(text);
        if (slot < 1) {
            throw new NumberFormatException("slots start at 1");
        }
        return slot;
    }

    private static void refuseOtherFormat(String line, String file) {
        String version = line.startsWith(FIRST_WORD) ? line.substring(FIRST_WORD.length()) : "";
        if (!version.matches("[0-9]{1,9}")) {
            throw damaged(file);
        }
        if (Integer.parseInt(version) != FORMAT_VERSION) {
            throw new UnusableDataException("The data directory has format " + version + " (" + file
                    + "), and this server knows format " + FORMAT_VERSION
                    + ": run the version of lockservice that wrote it, or a newer one.");
        }
    }

    private static String value(List<String> lines, int key, String file) {
        String line = lines.get(key + 1);
        if (!line.startsWith(KEYS.get(key))) {
            throw damaged(file);
        }
        return line.substring(KEYS.get(key).length());
    }

    private static DamagedIdentity damaged(String file) {
        return new DamagedIdentity("The identity file " + file + " is damaged. " + DamagedIdentity.WHAT_TO_DO);
    }

    private static String crc(CharSequence text) {
        byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().toHexDigits(Crc32c.of(ByteBuffer.wrap(bytes)));
    }
}
