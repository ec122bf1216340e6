package io.lockservice.server.storage.files;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The real file system, but it reports each step: each call that creates, writes, shortens, moves or deletes. A process that
 * is killed leaves its files as they are after one of these steps. Syncs make no difference to that, so they are left out.
 */
public final class SteppedFiles extends FileSystemProvider {
    private static final FileSystem REAL = FileSystems.getDefault();

    private final FileSystemProvider real = REAL.provider();
    private final FileSystem system = new SteppedSystem();
    private final Observer observer;

    private SteppedFiles(Observer observer) {
        this.observer = observer;
    }

    /** Is told of each step, while no other thread can take one. */
    public interface Observer {
        /** {@code call} has just changed {@code file}, a path of the real file system. */
        void stepped(String call, Path file) throws IOException;
    }

    /** The same as {@code path}, but steps with it and with all paths made from it are reported. */
    public static Path of(Path path, Observer observer) {
        return new SteppedFiles(observer).wrap(path);
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    private interface Change {
        void run() throws IOException;
    }

    private synchronized <T> T step(String name, Path file, Call<T> call) throws IOException {
        T result = call.run();
        observer.stepped(name, unwrap(file));
        return result;
    }

    private void change(String name, Path file, Change change) throws IOException {
        step(name, file, () -> {
            change.run();
            return file;
        });
    }

    private Path wrap(Path path) {
        return (Path) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Path.class}, new Wrapper(this, path));
    }

    private static Path unwrap(Path path) {
        return Proxy.isProxyClass(path.getClass()) ? ((Wrapper) Proxy.getInvocationHandler(path)).path() : path;
    }

    private record Wrapper(SteppedFiles files, Path path) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return files.system;
            }
            for (int i = 0; arguments != null && i < arguments.length; i++) {
                arguments[i] = arguments[i] instanceof Path other ? unwrap(other) : arguments[i];
            }
            try {
                Object result = method.invoke(path, arguments);
                return result instanceof Path made ? files.wrap(made) : result;
            } catch (InvocationTargetException thrown) {
                throw thrown.getTargetException();
            }
        }
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        Call<FileChannel> open = () -> new SteppedChannel(path, real.newFileChannel(unwrap(path), options, attributes));
        return options.contains(StandardOpenOption.WRITE) ? step("open", path, open) : open.run();
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        change("create", path, () -> real.createDirectory(unwrap(path), attributes));
    }

    @Override
    public void delete(Path path) throws IOException {
        change("delete", path, () -> real.delete(unwrap(path)));
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        change("copy to", to, () -> real.copy(unwrap(from), unwrap(to), options));
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        change("move to", to, () -> real.move(unwrap(from), unwrap(to), options));
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        DirectoryStream<Path> entries = real.newDirectoryStream(unwrap(path), filter);
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return StreamSupport.stream(entries.spliterator(), false)
                        .map(each -> wrap(each))
                        .iterator();
            }

            @Override
            public void close() throws IOException {
                entries.close();
            }
        };
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        real.checkAccess(unwrap(path), modes);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return real.getFileAttributeView(unwrap(path), type, options);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        return real.readAttributes(unwrap(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) throws IOException {
        return real.readAttributes(unwrap(path), names, options);
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options) {
        throw unused();
    }

    @Override
    public boolean isSameFile(Path one, Path other) {
        throw unused();
    }

    @Override
    public boolean isHidden(Path path) {
        throw unused();
    }

    @Override
    public FileStore getFileStore(Path path) {
        throw unused();
    }

    @Override
    public String getScheme() {
        throw unused();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw unused();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw unused();
    }

    @Override
    public Path getPath(URI uri) {
        throw unused();
    }

    private static AssertionError unused() {
        return new AssertionError("the server did not use this before; pass it on, as a step if it changes a file");
    }

    private final class SteppedSystem extends FileSystem {
        @Override
        public FileSystemProvider provider() {
            return SteppedFiles.this;
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return REAL.supportedFileAttributeViews();
        }

        @Override
        public Path getPath(String first, String... more) {
            return wrap(REAL.getPath(first, more));
        }

        @Override
        public void close() {
            throw unused();
        }

        @Override
        public boolean isOpen() {
            throw unused();
        }

        @Override
        public boolean isReadOnly() {
            throw unused();
        }

        @Override
        public String getSeparator() {
            throw unused();
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            throw unused();
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            throw unused();
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            throw unused();
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            throw unused();
        }

        @Override
        public WatchService newWatchService() {
            throw unused();
        }
    }

    private final class SteppedChannel extends FileChannel {
        private final Path path;
        private final FileChannel channel;

        SteppedChannel(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            return step("write", path, () -> channel.write(bytes));
        }

        @Override
        public int write(ByteBuffer bytes, long position) throws IOException {
            return step("write", path, () -> channel.write(bytes, position));
        }

        @Override
        public long write(ByteBuffer[] bytes, int offset, int length) {
            throw unused();
        }

        @Override
        public FileChannel truncate(long size) throws IOException {
            step("truncate", path, () -> channel.truncate(size));
            return this;
        }

        @Override
        public void force(boolean withMetadata) {}

        @Override
        public int read(ByteBuffer bytes) throws IOException {
            return channel.read(bytes);
        }

        @Override
        public int read(ByteBuffer bytes, long position) throws IOException {
            return channel.read(bytes, position);
        }

        @Override
        public long read(ByteBuffer[] bytes, int offset, int length) {
            throw unused();
        }

        @Override
        public long position() throws IOException {
            return channel.position();
        }

        @Override
        public FileChannel position(long position) throws IOException {
            channel.position(position);
            return this;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public FileLock tryLock(long position, long size, boolean shared) throws IOException {
            return channel.tryLock(position, size, shared);
        }

        @Override
        protected void implCloseChannel() throws IOException {
            channel.close();
        }

        @Override
        public FileLock lock(long position, long size, boolean shared) {
            throw unused();
        }

        @Override
        public long transferTo(long position, long count, WritableByteChannel target) {
            throw unused();
        }

        @Override
        public long transferFrom(ReadableByteChannel source, long position, long count) {
            throw unused();
        }

        @Override
        public MappedByteBuffer map(MapMode mode, long position, long size) {
            throw unused();
        }
    }
}
