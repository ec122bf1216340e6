package io.lockservice.comparison;

import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.system.Profiler;
import io.lockservice.comparison.system.SlowSyncs;
import io.lockservice.comparison.workload.Settings;
import java.nio.file.Path;
import java.util.List;

/**
 * What all trials of a command have in common.
 *
 * @param languages for the part {@code languages}
 * @param beganMs when the command began
 * @param etcd the program
 * @param consul the program
 * @param sources the checkout whose server and clients are measured
 * @param home where that server was installed
 * @param scratch has the certificates and the servers' data
 * @param results the file to which the figures are added
 * @param slowSyncs for the part {@code disk}
 */
record Plan(
        Settings settings,
        List<Language> languages,
        long beganMs,
        String etcd,
        String consul,
        Path sources,
        Path home,
        Path scratch,
        Path results,
        SlowSyncs slowSyncs,
        Profiler profiler) {}
