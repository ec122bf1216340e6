package io.lockservice.server.storage;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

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
record Identity(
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

    /** The identity after another start. */
    Identity started() {
        return new Identity(
                cell, replicaId, dataIncarnation, incarnation + 1, journalMade, restoredSlot, restoredRevision);
    }

    /** The identity with an incarnation of at least {@code other}. */
    Identity after(long other) {
        return new Identity(
                cell,
                replicaId,
                dataIncarnation,
                Math.max(incarnation, other),
                journalMade,
                restoredSlot,
                restoredRevision);
    }

    /** The identity with another data incarnation. */
    Identity withData(long otherIncarnation) {
        return new Identity(
                cell, replicaId, otherIncarnation, incarnation, journalMade, restoredSlot, restoredRevision);
    }

    /** The identity after the journal was created. */
    Identity withJournal() {
        return new Identity(cell, replicaId, dataIncarnation, incarnation, true, 0, 0);
    }

    /** The identity after a restore put a checkpoint of {@code slot} here, from a backup of {@code revision}. */
    Identity restoredAt(long slot, long revision) {
        return new Identity(cell, replicaId, dataIncarnation, incarnation, false, slot, revision);
    }

    /** Earlier versions read everything except "yes" as "no". */
    private String journal() {
        if (journalMade) {
            return "yes";
        }
        return restoredSlot > 0 ? RESTORED + restoredSlot + "-" + restoredRevision : "no";
    }

    byte[] encode() {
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
    static Identity decode(byte[] bytes, String file) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        List<String> lines = text.lines().toList();
        String crcKey = KEYS.get(KEYS.size() - 1);
        int crcLine = text.lastIndexOf(crcKey);
        // Check this before the format, so that a damaged digit is not mistaken for another format.
        if (crcLine < 0 || !lines.get(lines.size() - 1).equals(crcKey + crc(text.substring(0, crcLine)))) {
            throw damaged(file);
        }
        refuseOtherFormat(lines.get(0), file);
        if (lines.size() != KEYS.size() + 1) {
            throw damaged(file);
        }
        String journal = value(lines, 4, file);
        String[] restored = journal.startsWith(RESTORED)
                ? journal.substring(RESTORED.length()).split("-", 2)
                : new String[0];
        try {
            return new Identity(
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
            throw new RefusedData("The data directory has format " + version + " (" + file
                    + "), and this program knows format " + FORMAT_VERSION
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
        CRC32C crc = new CRC32C();
        crc.update(text.toString().getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
