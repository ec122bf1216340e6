package io.lockservice.comparison.turn;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;

/** The turns of this process in a {@link Rotation}. The first one begins with the process, and the last one ends with it. */
public final class Turns {
    /** The line with which a process ends a turn. Any line in the other direction begins the next one. */
    static final String OVER = "(the turn is over)";

    private final Semaphore begun = new Semaphore(0);
    private final String task;

    private Turns(String task) {
        this.task = task;
    }

    /** Takes over the standard input. This process then exits as soon as the one that started it has ended. */
    public static Turns ofThisProcess() throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Turns turns = new Turns(input.readLine());
        Thread.ofPlatform().daemon().name("turns").start(() -> turns.listen(input));
        return turns;
    }

    /** What this process is to do. */
    public String task() {
        return task;
    }

    /** Ends this turn, and waits until each of the other processes has had one. */
    public void next() throws InterruptedException {
        System.out.println(OVER);
        begun.acquire();
    }

    private void listen(BufferedReader input) {
        try {
            while (input.readLine() != null) {
                begun.release();
            }
        } catch (IOException closed) {
            // The same as the end of the input.
        }
        System.exit(1);
    }
}
