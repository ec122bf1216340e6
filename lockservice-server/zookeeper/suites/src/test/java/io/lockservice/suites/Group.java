package io.lockservice.suites;

import java.time.Duration;
import java.util.List;

/**
 * The tests that one worker runs: a class of Curator, or a file of kazoo. The name of a test is that of its group, {@code #}, and more.
 *
 * @param suite the name under which its tests are counted
 * @param limit a test that is silent for so long hangs
 * @param command starts the worker, when the port of the host is appended
 */
record Group(String suite, String name, Duration limit, List<String> command) {
    /** The name of the group of a test. A name without {@code #} is already that of a group. */
    static String of(String test) {
        return test.replaceFirst("#.*", "");
    }
}
