package io.lockservice.credentials;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A value made of files that may be replaced while the program runs. While the files cannot be used, the former value stays, and
 * each {@link #refresh} tries them again.
 *
 * <p>It compares contents, because times and sizes miss a copy that keeps its time, a new symbolic link and a corrected mode.
 *
 * <p>Threading: any thread.
 */
public final class Watched<T> {
    /** At the first look, somebody may still be writing a file, or may have replaced only one of two. */
    private static final int LOOKS_TO_BE_SURE = 2;

    private final Supplier<List<byte[]>> reader;
    private final Function<List<byte[]>, T> parser;
    private final Consumer<T> onChange;
    private final Consumer<String> onFailure;
    private volatile T value;
    private List<byte[]> used;

    /** The contents or the failure that the last look has found, and how many looks in a row have found the same. */
    private Object[] seen = {};

    private long looks;

    /**
     * Reads the files for the first time, and throws what {@code reader} or {@code parser} throws.
     *
     * @param reader returns the contents of the files
     * @param parser makes the value of them. Its exceptions must name the file, and must not quote secrets
     * @param onChange gets each later value when it counts
     * @param onFailure gets the message of a failure of {@link #refresh} that lasts, once
     */
    public Watched(
            Supplier<List<byte[]>> reader,
            Function<List<byte[]>, T> parser,
            Consumer<T> onChange,
            Consumer<String> onFailure) {
        this.reader = reader;
        this.parser = parser;
        this.onChange = onChange;
        this.onFailure = onFailure;
        this.used = reader.get();
        this.value = parser.apply(used);
    }

    /** The value of the newest files that could be used. Does not block. */
    public T value() {
        return value;
    }

    /** Reads the files, and uses them if they have changed. Blocks. Call it about once a second. */
    public synchronized void refresh() {
        List<byte[]> found;
        try {
            found = reader.get();
        } catch (RuntimeException unreadable) {
            count(new Object[] {unreadable.getMessage()});
            report(unreadable);
            return;
        }
        count(found.toArray());
        // A shell empties a file before it runs the command that fills it.
        if (looks < LOOKS_TO_BE_SURE && found.stream().allMatch(content -> content.length == 0)) {
            return;
        }
        try {
            use(found);
        } catch (RuntimeException wrong) {
            report(wrong);
        }
    }

    /** Like {@link #refresh}, for somebody who says that the files are ready. Throws instead of reporting a failure. */
    public synchronized void reload() {
        use(reader.get());
    }

    private void use(List<byte[]> found) {
        if (!Arrays.deepEquals(found.toArray(), used.toArray())) {
            value = parser.apply(found);
            used = found;
            onChange.accept(value);
        }
    }

    private void count(Object[] found) {
        looks = Arrays.deepEquals(found, seen) ? looks + 1 : 1;
        seen = found;
    }

    private void report(RuntimeException failure) {
        if (looks == LOOKS_TO_BE_SURE) {
            onFailure.accept(String.valueOf(failure.getMessage()));
        }
    }
}
