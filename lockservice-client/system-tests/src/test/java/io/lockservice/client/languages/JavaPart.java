package io.lockservice.client.languages;

import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.JobRun;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Tick;
import io.lockservice.WriteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands {@code hold}, {@code stand}, {@code advertise} and {@code once} of the {@link JavaDriver}. {@link Part} has the orders of their work. */
record JavaPart(LockService cell, String name, String id) {
    private static final Duration PAUSE = Duration.ofMillis(50);

    void hold(String waitMs) {
        try (Hold hold =
                waitMs.isEmpty() ? cell.lock(name) : cell.tryLock(name, Duration.ofMillis(Long.parseLong(waitMs)))) {
            work(hold);
        } catch (Exception e) {
            say("ended " + describe(e));
            return;
        }
        say("ended ok");
    }

    void stand(LockOption... options) {
        try {
            cell.elect(name, this::work, options);
            say("ended ok");
        } catch (Exception e) {
            say("ended " + describe(e));
        }
    }

    void once(String words) {
        try {
            say("ended " + cell.once(name, tickOf(words), this::run));
        } catch (InterruptedException e) {
            say("ended error cancelled");
        } catch (RuntimeException e) {
            if (e.getCause() instanceof OwnException
                    || Stream.of(e.getSuppressed()).anyMatch(OwnException.class::isInstance)) {
                say("cause own");
            }
            say("ended " + describe(e));
        }
    }

    private static Tick tickOf(String words) {
        Map<String, Long> given = Stream.of(words.split(",", -1))
                .map(word -> word.split("=", -1))
                .collect(Collectors.toMap(pair -> pair[0], pair -> Long.valueOf(pair[1])));
        Duration period = Duration.ofMillis(given.getOrDefault("every", 0L));
        Long number = given.get("tick");
        Long attempts = given.get("attempts");
        Long waitMs = given.get("wait");
        Tick tick = number == null ? Tick.every(period) : period.isZero() ? Tick.of(number) : Tick.of(number, period);
        tick = attempts == null ? tick : tick.maxAttempts(attempts.intValue());
        return waitMs == null ? tick : tick.waitAtMost(Duration.ofMillis(waitMs));
    }

    private void run(JobRun run) throws IOException, InterruptedException, OwnException {
        say("runs " + run.hold().token() + " " + run.tick() + " " + run.attempt() + " " + System.currentTimeMillis());
        work(run.hold());
    }

    private void work(Hold hold) throws IOException, InterruptedException, OwnException {
        say("begins " + hold.token());
        while (!hold.waitLost(PAUSE)) {
            if (!obey(hold)) {
                return;
            }
        }
        say("told " + hold.token());
        while (obey(hold)) {
            try {
                Thread.sleep(PAUSE.toMillis());
            } catch (InterruptedException e) {
                // This work goes on until its order comes, also when its stop time is over.
            }
        }
    }

    /** Returns whether the work goes on. */
    private boolean obey(Hold hold) throws IOException, InterruptedException, OwnException {
        Path file = Path.of(id + "." + hold.token());
        if (!Files.exists(file)) {
            return true;
        }
        String[] order = Files.readString(file).split(" ", -1);
        Files.delete(file);
        String end = order[1];
        try {
            if (!order[0].equals("-")) {
                say("wrote " + hold.token() + " " + write(order[0], hold));
            }
        } catch (CellException | InterruptedException e) {
            say("wrote " + hold.token() + " " + describe(e));
            if (end.equals("throw")) {
                throw e;
            } else if (end.equals("wrap")) {
                throw new OwnException(e);
            }
        }
        if (end.equals("resign")) {
            hold.stepDown();
        } else if (end.equals("fail")) {
            throw new OwnException(null);
        }
        return !end.equals("return");
    }

    private String write(String how, Hold hold) throws InterruptedException {
        if (how.equals("state")) {
            return hold.state().name().toLowerCase(Locale.ROOT);
        }
        byte[] content = new byte[how.equals("flood") ? 2_000 : 1];
        return how.equals("unfenced")
                ? cell.write(name + "-data", content)
                : cell.write(name + "-data", content, WriteOption.fencedBy(hold));
    }

    private static String describe(Exception e) {
        if (e instanceof CellException failed) {
            return "error " + failed.code() + " " + e;
        }
        return e instanceof OwnException ? "error own" : "error " + e;
    }

    private void say(String line) {
        JavaDriver.OUT.println(id + " " + line);
    }

    private static final class OwnException extends Exception {
        private static final long serialVersionUID = 1;

        OwnException(@Nullable Exception cause) {
            super("a bad record", cause);
        }
    }
}
