package io.lockservice.server.storage.checkpoint;

import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.mapdb.DBException;
import org.mapdb.DataInput2;
import org.mapdb.volume.Volume;

/**
 * Gives MapDB a file through a few cached pages. MapDB's own volume for channels makes a system call for each number, which is a third of the
 * cost of a checkpoint. Its mapped volume cannot be unmapped, so a deleted checkpoint would keep its disk space until a garbage collection.
 *
 * <p>Threading: one thread. The caller closes the channel.
 */
final class PagedVolume extends Volume {
    private static final int PAGE_BYTES = 64 << 10;
    private static final int MAX_PAGES = 16;

    /** An fsync of the journal has to wait until this much is written ("Paxos Made Live", section 6.3). */
    private static final long FORCE_EVERY_BYTES = 512 << 10;

    /** MapDB expects a volume to grow in such steps. */
    private static final long GROWTH_BYTES = 1 << 20;

    private final Path file;
    private final FileChannel channel;
    private final boolean isReadOnly;

    /** By their offsets. The one that was used last comes last. */
    private final Map<Long, Page> pages = new LinkedHashMap<>(2 * MAX_PAGES, 1, true);

    private long length;
    private long writtenLength;
    private long unforcedBytes;

    private static final class Page {
        private final byte[] bytes = new byte[PAGE_BYTES];
        private long offset;
        private boolean isDirty;
    }

    PagedVolume(Path file, FileChannel channel, boolean isReadOnly) throws IOException {
        this.file = file;
        this.channel = channel;
        this.isReadOnly = isReadOnly;
        length = channel.size();
        writtenLength = length;
    }

    private Page pageAt(long offset) throws IOException {
        long start = offset - offset % PAGE_BYTES;
        Page page = pages.get(start);
        if (page != null) {
            return page;
        } else if (pages.size() < MAX_PAGES) {
            page = new Page();
        } else {
            Iterator<Page> oldestFirst = pages.values().iterator();
            page = oldestFirst.next();
            write(page);
            oldestFirst.remove();
        }
        page.offset = start;
        ByteBuffer stored = ByteBuffer.wrap(page.bytes, 0, Math.clamp(writtenLength - start, 0, PAGE_BYTES));
        while (stored.hasRemaining()) {
            if (channel.read(stored, start + stored.position()) < 0) {
                throw new EOFException("the file has become shorter");
            }
        }
        Arrays.fill(page.bytes, stored.position(), PAGE_BYTES, (byte) 0);
        pages.put(start, page);
        return page;
    }

    private void write(Page page) throws IOException {
        if (!page.isDirty) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(page.bytes);
        while (bytes.hasRemaining()) {
            channel.write(bytes, page.offset + bytes.position());
        }
        page.isDirty = false;
        writtenLength = Math.max(writtenLength, page.offset + PAGE_BYTES);
        unforcedBytes += PAGE_BYTES;
        if (unforcedBytes >= FORCE_EVERY_BYTES) {
            unforcedBytes = 0;
            channel.force(false);
        }
    }

    private void copy(long offset, byte[] bytes, int from, int size, boolean writes) {
        try {
            if (offset < 0 || offset + size > length) {
                throw new EOFException("the file has " + length + " bytes, and none at " + (offset + size));
            }
            for (int done = 0; done < size; ) {
                Page page = pageAt(offset + done);
                int inPage = (int) (offset + done - page.offset);
                int part = Math.min(size - done, PAGE_BYTES - inPage);
                if (writes) {
                    System.arraycopy(bytes, from + done, page.bytes, inPage, part);
                    page.isDirty = true;
                } else {
                    System.arraycopy(page.bytes, inPage, bytes, from + done, part);
                }
                done += part;
            }
        } catch (IOException failed) {
            throw new DBException.VolumeIOError(failed);
        }
    }

    private byte[] read(long offset, int size) {
        byte[] bytes = new byte[size];
        getData(offset, bytes, 0, size);
        return bytes;
    }

    @Override
    public void getData(long offset, byte[] bytes, int from, int size) {
        copy(offset, bytes, from, size, false);
    }

    @Override
    public DataInput2 getDataInput(long offset, int size) {
        return new DataInput2.ByteArray(read(offset, size));
    }

    @Override
    public long getLong(long offset) {
        return ByteBuffer.wrap(read(offset, Long.BYTES)).getLong();
    }

    @Override
    public int getInt(long offset) {
        return ByteBuffer.wrap(read(offset, Integer.BYTES)).getInt();
    }

    @Override
    public byte getByte(long offset) {
        return read(offset, 1)[0];
    }

    @Override
    public void putData(long offset, byte[] bytes, int from, int size) {
        copy(offset, bytes, from, size, true);
    }

    @Override
    public void putData(long offset, ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        putData(offset, bytes, 0, bytes.length);
    }

    @Override
    public void putLong(long offset, long value) {
        putData(offset, ByteBuffer.allocate(Long.BYTES).putLong(value).array(), 0, Long.BYTES);
    }

    @Override
    public void putInt(long offset, int value) {
        putData(offset, ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), 0, Integer.BYTES);
    }

    @Override
    public void putByte(long offset, byte value) {
        putData(offset, new byte[] {value}, 0, 1);
    }

    @Override
    public void clear(long start, long end) {
        byte[] zeroes = new byte[(int) Math.min(PAGE_BYTES, end - start)];
        for (long at = start; at < end; at += zeroes.length) {
            putData(at, zeroes, 0, (int) Math.min(zeroes.length, end - at));
        }
    }

    @Override
    public void ensureAvailable(long offset) {
        length = Math.max(length, (offset + GROWTH_BYTES - 1) / GROWTH_BYTES * GROWTH_BYTES);
    }

    @Override
    public void truncate(long size) {
        throw new UnsupportedOperationException("a checkpoint is never compacted");
    }

    /** Writes all pages, and gives the file its length. The caller syncs the file after it has added the trailer. */
    @Override
    public void sync() {
        try {
            for (Page page : pages.values()) {
                write(page);
            }
            if (writtenLength < length) {
                Page last = pageAt(length - 1);
                last.isDirty = true;
                write(last);
            }
        } catch (IOException failed) {
            throw new DBException.VolumeIOError(failed);
        }
    }

    @Override
    public void close() {
        closed.set(true);
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public int sliceSize() {
        return -1;
    }

    @Override
    public boolean isSliced() {
        return false;
    }

    @Override
    public boolean isReadOnly() {
        return isReadOnly;
    }

    @Override
    public File getFile() {
        return file.toFile();
    }

    @Override
    public boolean getFileLocked() {
        return false;
    }
}
