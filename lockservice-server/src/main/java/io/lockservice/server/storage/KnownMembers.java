package io.lockservice.server.storage;

import io.lockservice.log.Configuration;
import io.lockservice.log.ConfigurationCodec;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.files.Crc32c;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cell as this replica last knew them. The journal and the checkpoints contain them too, but this file is
 * still there if the journal and checkpoints are damaged or set aside. It then shows whether other replicas have the same data,
 * and their addresses.
 */
public final class KnownMembers {
    private KnownMembers() {}

    /**
     * The members according to {@code directory}, which may be damaged, or null if they are not known. Uses the
     * checkpoints if there is no such file.
     */
    public static @Nullable Configuration read(Path directory) {
        Configuration known = inFile(directory);
        return known == null ? CheckpointStore.membersIn(DataFile.CHECKPOINTS.in(directory)) : known;
    }

    /** Same as {@link #read}, without the checkpoints. */
    static @Nullable Configuration inFile(Path directory) {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(DataFile.MEMBERS.in(directory));
        } catch (IOException unreadable) {
            return null;
        }
        int length = bytes.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != Crc32c.of(ByteBuffer.wrap(bytes, 0, length))) {
            return null;
        }
        try {
            return ConfigurationCodec.read(new WireReader(bytes, 0, length));
        } catch (WireException ofAnotherVersion) {
            return null;
        }
    }

    /** Durably stores the members, if they changed. */
    static void write(Path directory, Configuration members) throws IOException {
        if (members.equals(inFile(directory))) {
            return;
        }
        WireWriter out = new WireWriter();
        ConfigurationCodec.write(out, members);
        byte[] text = out.toBytes();
        ByteBuffer bytes = ByteBuffer.allocate(text.length + Integer.BYTES);
        bytes.put(text).putInt(Crc32c.of(ByteBuffer.wrap(text)));
        DurableFiles.replace(DataFile.MEMBERS.in(directory), bytes.array());
    }

    /** Stores the members before the checkpoints are set aside, which may be the only place that has them. */
    public static void keep(Path directory) throws IOException {
        Configuration members = read(directory);
        if (members != null) {
            write(directory, members);
        }
    }
}
