package io.lockservice.server.fuzz;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Gives a parser valid inputs, then almost valid ones. The parser may accept an input or refuse it in its own way. It
 * fails if it throws anything else, or if it uses much more memory or CPU time than the length of the input explains.
 *
 * <p>Each input follows from a seed. A failure says which one, and how to repeat it.
 */
public final class Fuzz {
    private static final int INPUTS = Integer.getInteger("fuzz.inputs", 0);
    private static final int PERCENT = Integer.getInteger("fuzz.percent", Boolean.getBoolean("tests.long") ? 100 : 20);
    private static final long FIRST_SEED = Long.getLong("fuzz.seed", 0);

    /** Tests that take long for an input ask for few. */
    private static final int MAX_TIMES = 200;

    private static final long MAX_NANOS = 1_000_000_000;
    private static final long MAX_BYTES = 1 << 20;
    private static final int MAX_BYTES_PER_BYTE = 1_000;

    /** The first run of a piece of code also loads classes, so only the best run counts. */
    private static final int RUNS = 4;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Parses an input. What it throws is a refusal or a failure. It may also check what it has accepted. */
    public interface Parser {
        void parse(byte[] input) throws Exception;
    }

    private final Class<? extends Exception> refusal;
    private final Parser parser;

    private Fuzz(Class<? extends Exception> refusal, Parser parser) {
        this.refusal = refusal;
        this.parser = parser;
    }

    /**
     * Runs {@code parser}.
     *
     * @param inputs how many inputs a build with the long tests tries; {@code -Dfuzz.inputs} replaces this, up to
     *     200 times as many
     * @param examples valid inputs
     * @param refusal what the parser throws to refuse an input
     */
    public static void run(int inputs, List<byte[]> examples, Class<? extends Exception> refusal, Parser parser) {
        Fuzz fuzz = new Fuzz(refusal, parser);
        String test = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(frame -> frame.getDeclaringClass() != Fuzz.class)
                        .map(frame -> frame.getDeclaringClass().getSimpleName())
                        .findFirst()
                        .orElseThrow());
        for (byte[] example : examples) {
            @Nullable Throwable refused = fuzz.parse(example, "this example is valid");
            assertNull(refused, () -> "an example is refused: " + text(example));
        }
        int count = INPUTS > 0 ? Math.min(INPUTS, MAX_TIMES * inputs) : Math.max(1, inputs * PERCENT / 100);
        int accepted = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + count; seed++) {
            byte[] input = Mutation.of(examples, new SplittableRandom(seed));
            String repeat = "repeat it: .ci/test '%s' -Dfuzz.inputs=1 -Dfuzz.seed=%s".formatted(test, seed);
            accepted += fuzz.parse(input, repeat) == null ? 1 : 0;
        }
        assertTrue(accepted >= count / 100, "only " + accepted + " inputs were accepted, so most was not tested");
    }

    /** What the parser has thrown to refuse {@code input}, or null if it has accepted it. */
    private @Nullable Throwable parse(byte[] input, String hint) {
        long nanos = Long.MAX_VALUE;
        long bytes = Long.MAX_VALUE;
        long mostBytes = MAX_BYTES + (long) MAX_BYTES_PER_BYTE * input.length;
        @Nullable Throwable thrown = null;
        for (int run = 0; run < RUNS && (nanos > MAX_NANOS || bytes > mostBytes); run++) {
            long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
            long nanosBefore = THREADS.getCurrentThreadCpuTime();
            thrown = thrownBy(input);
            nanos = Math.min(nanos, THREADS.getCurrentThreadCpuTime() - nanosBefore);
            bytes = Math.min(bytes, THREADS.getCurrentThreadAllocatedBytes() - bytesBefore);
            if (thrown != null && !refusal.isInstance(thrown)) {
                throw new AssertionError(thrown + "\n" + hint + "\nThe input is " + text(input), thrown);
            }
        }
        if (nanos > MAX_NANOS || bytes > mostBytes) {
            throw new AssertionError(
                    nanos / 1_000_000 + " ms of CPU time and " + bytes + " bytes of memory for an input of "
                            + input.length + " bytes\n" + hint + "\nThe input is " + text(input));
        }
        return thrown;
    }

    private @Nullable Throwable thrownBy(byte[] input) {
        try {
            parser.parse(input);
            return null;
        } catch (Exception | Error thrown) {
            return thrown;
        }
    }

    private static String text(byte[] input) {
        String hex = HexFormat.of().formatHex(input);
        return input.length + " bytes: " + (hex.length() < 4_000 ? hex : hex.substring(0, 4_000) + "...");
    }
}
