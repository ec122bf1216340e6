package io.lockservice.comparison.load;

import io.lockservice.comparison.system.Java;
import io.lockservice.comparison.system.Programs;
import io.lockservice.comparison.system.SlowSyncs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;

/** How fast the disk is, because no write is acknowledged before it is stored. */
public final class Disk {
    private static final int SYNCS = 200;
    private static final int BLOCK_BYTES = 4096;
    private static final double NANOS_PER_MS = 1e6;

    private Disk() {}

    /** Prints {@link #syncMs(Path)} for the directory in the argument. */
    public static void main(String[] arguments) throws IOException {
        System.out.println(syncMs(Path.of(arguments[0])));
    }

    /** Same as {@link #syncMs(Path)}, in a process with these syncs. */
    public static double syncMs(Path directory, SlowSyncs syncs) throws IOException, InterruptedException {
        ProcessBuilder probe = syncs.of(Java.run(List.of(), Disk.class.getName(), directory.toString()));
        String printed = Programs.output(probe.command().toArray(String[]::new));
        return Double.parseDouble(printed.substring(printed.lastIndexOf('\n') + 1));
    }

    /** The time in which the disk under {@code directory} stores a block, as the median of many. */
    public static double syncMs(Path directory) throws IOException {
        long[] nanos = new long[SYNCS];
        Path file = Files.createTempFile(directory, "sync-", "");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int i = 0; i < SYNCS; i++) {
                long beginNanos = System.nanoTime();
                channel.write(ByteBuffer.allocate(BLOCK_BYTES), (long) i * BLOCK_BYTES);
                channel.force(false);
                nanos[i] = System.nanoTime() - beginNanos;
            }
        } finally {
            Files.delete(file);
        }
        Arrays.sort(nanos);
        return nanos[SYNCS / 2] / NANOS_PER_MS;
    }
}
