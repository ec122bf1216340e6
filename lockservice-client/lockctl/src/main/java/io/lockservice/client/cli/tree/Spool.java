package io.lockservice.client.cli.tree;

import io.lockservice.client.internal.FileReplacement;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Keeps contents on the disk until an export knows all of them. The file has no name on Unix, so it goes with the process. */
final class Spool implements Closeable {
    private final FileChannel file;
    private long end;

    Spool(Path path) throws IOException {
        file = FileChannel.open(
                path,
                Set.of(
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE),
                FileReplacement.privateFileMode(path));
    }

    /** Returns the position of the content. */
    long add(byte[] content) {
        long start = end;
        ByteBuffer left = ByteBuffer.wrap(content);
        try {
            while (left.hasRemaining()) {
                end += file.write(left, end);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return start;
    }

    byte[] get(long position, int length) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(length);
        while (content.hasRemaining()) {
            if (file.read(content, position + content.position()) < 0) {
                throw new EOFException("the temporary file has become shorter");
            }
        }
        return content.array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
