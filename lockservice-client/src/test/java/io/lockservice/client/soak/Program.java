package io.lockservice.client.soak;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.Set;

/** One program of the {@linkplain OrdinaryDayIT ordinary day}. It takes one step at a time. */
interface Program {
    String SETTING = "/ls/local/app/setting";
    String DIRECTORY = "/ls/local/app/jobs";
    String SERVICE = "web";
    String OWN_STATUS = "/v1/cell?consistency=stale";

    /** Its lease and timeout. They are longer than the defaults, because the cell and the fleet may share two cores. */
    Duration PATIENCE = Duration.ofSeconds(30);

    /** The id of its instance, and the last part of the name of its own lock. */
    String id();

    /** Opens the connections that are missing. */
    Future<?> connect();

    /** Opens a session, and takes a lock that it holds for its whole life. */
    Future<?> start();

    Future<?> register();

    /** Follows the service from now on. Completes with the first list. */
    Future<?> follow();

    /** The ids of the service, as far as this program has heard. */
    Set<String> instances();

    /** Waits for a change of the setting after this revision, and completes when it has read the expected text. */
    Future<?> reread(long revision, String expected);

    /** Completes with the number of children of the directory. */
    Future<Integer> list();

    /** Completes with the id of the replica that gets its reads. */
    Future<Integer> replica();

    /** Waits for a lock, and releases it. Completes with its token. */
    Future<Long> lock(String name);

    /** Ends the program. Fails if it has lost its own lock. */
    Future<?> stop();
}
