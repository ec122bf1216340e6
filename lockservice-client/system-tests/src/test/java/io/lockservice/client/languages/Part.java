package io.lockservice.client.languages;

import static io.lockservice.process.Waiting.until;
import static io.lockservice.process.Waiting.untilAsserted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A waiter, holder, candidate or caller of a job in a {@link Driver}. Its work goes on until it is ordered to end, also after a loss. Its id
 * is a path, with which its lines begin:
 *
 * <pre>
 * ID runs TOKEN TICK N MS      attempt N of a job is about to begin, at this time of the wall clock
 * ID begins TOKEN [PROCESS]    the work has begun. Under lockctl it is a process
 * ID told TOKEN                the client has told the work to stop
 * ID wrote TOKEN RESULT        the new version, or "error CODE"
 * ID cause own                 the error of the next line has the work's error "own" attached
 * ID ended RESULT              the call has ended with "ok" or "error CODE". A library ends a job with "true" or "false" instead of "ok"
 * </pre>
 *
 * <p>The work takes an order from the file {@code ID.TOKEN}, and deletes that. An order has two words. The first says how to write the
 * file {@code NAME-data}, and the second what to do then:
 *
 * <pre>
 * -          do not write                   -        go on
 * write      with the sequencer             throw    pass the write's error on, if there is one
 * unfenced   without it                     wrap     the same, as the cause of an error "own"
 * flood      more than the quota allows     fail     fail with an error "own"
 * state      only print the hold's state    return   return
 *                                           resign   step down, and go on
 * </pre>
 */
record Part(Driver driver, String name, Path id) {
    private static final String RESULT = "(error \\S+|.*)";

    /** Sends the command {@code hold}, {@code stand}, {@code advertise} or {@code once}. */
    static Part start(Driver driver, Path directory, String verb, String name, String option) throws IOException {
        Part part = new Part(
                driver, name, Files.createTempFile(directory, Path.of(name).getFileName() + "-", ""));
        driver.send(verb, name, part.id.toString(), option);
        return part;
    }

    /** Returns the first group of each line of this part that matches. */
    List<String> lines(String regex) {
        return driver.program.all("^" + Pattern.quote(id + " ") + regex);
    }

    /** Returns the token of each run of the work. */
    List<Long> tokens() {
        return lines("begins (\\d+)").stream().map(Long::valueOf).toList();
    }

    /** A run of a job, as the work has reported it. */
    record Run(long token, long tick, int attempt, long beganMs) {}

    List<Run> runs() {
        return lines("runs (.*)").stream()
                .map(line -> Stream.of(line.split(" ", -1))
                        .mapToLong(Long::parseLong)
                        .toArray())
                .map(numbers -> new Run(numbers[0], numbers[1], (int) numbers[2], numbers[3]))
                .toList();
    }

    /** Returns the token of the last run, or 0 before the first. */
    long token() {
        return tokens().stream().reduce(0L, (earlier, later) -> later);
    }

    /** Waits until the work runs with a larger token than this one. */
    void awaitWorkAfter(long token) {
        await("its work begins", () -> token() > token);
    }

    /** Waits for a condition, and fails at once if this part ends without it. */
    void await(String what, Callable<Boolean> isSo) {
        until(name + ": " + what, () -> {
            Optional<String> result = result();
            boolean hasCome = isSo.call();
            assertTrue(hasCome || result.isEmpty(), () -> name + " has ended with " + result + " before " + what);
            return hasCome;
        });
    }

    /** Whether the last run was told to stop. lockctl may kill its command before that can say so. */
    boolean isTold() {
        return isTold(token());
    }

    boolean isTold(long token) {
        return !lines("(told) " + token + "$").isEmpty() || isProcessGone(token);
    }

    boolean isProcessGone(long token) {
        List<String> processes = lines("begins " + token + " (\\d+)");
        return !processes.isEmpty()
                && processes.stream()
                        .allMatch(each -> ProcessHandle.of(Long.parseLong(each)).isEmpty());
    }

    void awaitTold() {
        await("it is told", this::isTold);
    }

    /** Gives the last run an order. */
    void order(String order) throws IOException {
        assertTrue(offer(token(), order), "the work has not taken its last order");
    }

    /** Gives a run an order, unless that run has not taken the last one yet. */
    boolean offer(long token, String order) throws IOException {
        Path file = Path.of(id + "." + token);
        if (Files.exists(file)) {
            return false;
        }
        Files.move(Files.writeString(id, order), file, StandardCopyOption.ATOMIC_MOVE);
        return true;
    }

    /** Returns the results of a run's writes. */
    List<String> writes(long token) {
        return lines("wrote " + token + " " + RESULT);
    }

    /** Gives an order that writes, and returns the result of the write. */
    String write(String order) throws IOException {
        long token = token();
        int earlier = writes(token).size();
        order(order);
        await("it writes", () -> writes(token).size() > earlier);
        return writes(token).get(earlier);
    }

    void assertCanWrite() throws IOException {
        String result = write("write -");
        assertFalse(result.startsWith("error"), name + ": " + result);
    }

    Optional<String> result() {
        return lines("ended " + RESULT).stream().findFirst();
    }

    String awaitResult() {
        return until(name + " ends", this::result, Optional::isPresent).orElseThrow();
    }

    /** Checks that the client has logged each leadership of this candidate once, and so many ends. */
    void assertLogged(int ends) {
        untilAsserted(() -> {
            assertEquals(
                    tokens().stream().distinct().map(String::valueOf).toList(),
                    driver.program.all("leads " + name + " with token (\\d+)"));
            assertEquals(
                    ends,
                    driver.program.all("(no longer leads) " + name + ": \\S").size());
        });
    }
}
