package io.lockservice.client.languages;

import static io.lockservice.process.Waiting.until;
import static io.lockservice.process.Waiting.untilAsserted;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A program that uses the client of one language. Each line of its input is a command, with tabs between the words. It runs them
 * concurrently, and prints {@code VERB: RESULT} or {@code VERB: error CODE} for each. It ends with its input.
 *
 * <pre>
 * lock NAME [WAIT_MS]            the token. Prints "lost" when the lock is lost or released
 * work NAME FILE [looks]         a block that runs until the file exists. Prints "works NAME TOKEN", and with "looks" also "told NAME"
 * nest NAME FILE                 the same without "looks". Then it takes NAME-inner too, and writes NAME-data
 * hold NAME PART [WAIT_MS]       a block whose work follows the orders of a {@link Part}
 * stand NAME PART [retry]        a candidate with such work
 * advertise NAME PART ID[,TAG]   the same with "retry", which advertises SERVICE/INSTANCE, or with "-" the last registration
 * once NAME PART OPTIONS         a job with such work. OPTIONS has some of tick=N,every=MS,attempts=N,wait=MS, in this order
 * cancel PART                    cancels that call of once, or interrupts its thread. In Python, this needs asyncio
 * cycle NAME COUNT               takes and releases a lock so often
 * many PREFIX COUNT              takes so many locks, and keeps them. Prints "lost" for each that it loses
 * remaining                      the milliseconds for which the last lock is certainly held
 * release
 * elect NAME                     prints "leads TOKEN NANOS", "believes TOKEN NANOS" again and again, and "stopped TOKEN"
 * leader NAME                    the leader's note, which is its language, or "-"
 * fenced NAME                    writes with the last sequencer, even if that lock is lost; the token and the version
 * register SERVICE ID            with the id as a tag
 * checked SERVICE ID PORT        registers 127.0.0.1 as down, with the reason "starting" and a check of the path /ID
 * started                        waits until the last registration has begun
 * report STATUS [REASON]         for the last registration
 * deregister
 * resolve SERVICE TAG            [ID@ADDRESS:PORT]
 * follow SERVICE                 prints "follows ID" for each instance, again and again
 * read NAME                      the content and the version
 * write NAME CONTENT [VERSION]   the version. "-" is that of a missing file. Repeats a write whose outcome is unknown
 * delete NAME [VERSION]          whether there was a node
 * list NAME                      [NAME,NAME]
 * watch NAME                     prints "seen CONTENT", or "seen -"
 * tree DIRECTORY                 prints "files [NAME=HEX@VERSION,...]", with the first four bytes of each
 * leaders NAME                   prints "led by NOTE", or "led by -"
 * ephemeral PATH                 sends a PUT in a new session
 * get PATH                       the body
 * further                        how many attempts were not the first of their call. Not in Java
 * heap                           the live bytes after a collection. Not in Java. Python needs PYTHONTRACEMALLOC=1
 * close                          shuts the client down
 * </pre>
 *
 * <p>The scenarios put their faults between a driver and the addresses that it is given. So a library learns other replicas only if the
 * variable DRIVER_DISCOVERS is 1. If DRIVER_HTTP is 1, Python, Go and Node use no channel. If DRIVER_BACKGROUND is 1, a library starts in
 * the background.
 *
 * <p>The driver of lockctl has only work, hold, stand, once, elect, register, follow, read, watch and close. It prints no result for hold,
 * stand, once and register.
 */
final class Driver implements AutoCloseable {

    final Language language;
    final RunningProgram program;

    record Settings(Duration lease, Duration timeout, Map<String, String> variables) {}

    Driver(Language language, Path sources, Settings settings) throws IOException, InterruptedException {
        this(language, language.driver(sources), settings);
    }

    Driver(Language language, List<String> driver, Settings settings) throws IOException {
        this.language = language;
        List<String> command = new ArrayList<>(driver);
        command.add(Long.toString(settings.lease().toMillis()));
        command.add(Long.toString(settings.timeout().toMillis()));
        program = new RunningProgram(Language.program(command, settings.variables()));
    }

    void send(String... words) throws IOException {
        program.type(String.join("\t", words));
    }

    /** Sends a command, and waits for its result. An error has only its code. */
    String ask(String... words) throws IOException, InterruptedException {
        int earlier = results(words[0]).size();
        send(words);
        return awaitResult(words[0], earlier);
    }

    /** Asks again until the result is as wanted. */
    String askUntil(Predicate<String> isWanted, String... words) {
        return until(language + " has another result of " + List.of(words), () -> ask(words), isWanted);
    }

    /** The result of the command with this verb that ends after {@code earlier} others. */
    String awaitResult(String verb, int earlier) {
        return await(verb + ": (error \\S+|.*)", earlier);
    }

    List<String> results(String verb) {
        return program.all("^" + verb + ": (error \\S+|.*)");
    }

    /** Waits until a line has come, in whatever order with others. */
    void awaitLine(String line) {
        await("(" + Pattern.quote(line) + ")$", 0);
    }

    /** The first group in the line that begins with the pattern and has {@code earlier} such lines before it. */
    String await(String regex, int earlier) {
        untilAsserted(() -> {
            boolean hasCome = program.all("^" + regex).size() > earlier;
            if (!hasCome && !program.process().isAlive()) {
                throw new IllegalStateException("no " + regex + " came before the end of " + this);
            }
            assertTrue(hasCome, () -> "no " + regex + " came from " + this);
        });
        return program.all("^" + regex).get(earlier);
    }

    /** Sends a signal to the program and to all that it has started. */
    void signal(String name) throws IOException, InterruptedException {
        List<String> kill = new ArrayList<>(
                List.of("kill", "-" + name, Long.toString(program.process().pid())));
        program.process().descendants().forEach(each -> kill.add(Long.toString(each.pid())));
        // One of them may have ended meanwhile, so the status does not count.
        Programs.run(kill);
    }

    /** Ends the input, and returns the exit status. */
    int end() throws IOException, InterruptedException {
        program.process().getOutputStream().close();
        return program.exitStatus();
    }

    @Override
    public void close() {
        program.kill();
    }

    @Override
    public String toString() {
        List<String> lines = program.all("^(?!believes|remaining|follows|\\s+at )(.+)");
        return language + ":\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
    }
}
