package io.lockservice.sim.cluster;

import static io.lockservice.settings.Setting.CALLS_MAX_OPEN;
import static io.lockservice.settings.Setting.CLOCK_DRIFT_PERCENT;
import static io.lockservice.settings.Setting.CLOCK_TICK_MS;
import static io.lockservice.settings.Setting.PAXOS_BATCH_BYTES;
import static io.lockservice.settings.Setting.PAXOS_CHUNK_BYTES;
import static io.lockservice.settings.Setting.PAXOS_ELECTION_JITTER_MS;
import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.settings.Setting.PAXOS_QUEUED_BYTES;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;
import static io.lockservice.settings.Setting.PAXOS_WINDOW_BYTES;

import io.lockservice.settings.Settings;

/**
 * A cell and its environment, without faults.
 *
 * @param replicas the number of members, with ids from 1
 * @param settings the settings of every replica at its first start
 * @param weather the quality of the network
 * @param syncNanos the usual duration of a disk sync
 * @param turnNanos maximum time that inputs wait for the next turn
 * @param spares number of additional replicas that are not members at first; their ids follow those of the members
 * @param harsh whether disks and wall clocks are as unreliable as real ones: unsynced data cannot be read back, the
 *     only checkpoint may be damaged, and a data directory may be created while the wall clock is behind
 */
public record Conditions(
        int replicas, Settings settings, Weather weather, long syncNanos, long turnNanos, int spares, boolean harsh) {
    /** The name of the cell. */
    public static final String CELL = "sim";

    /** Good machines and a good network. The cell detects a lost leader within half a second. */
    public static Conditions calm(int replicas) {
        Settings settings = Settings.DEFAULT
                .with(PAXOS_LEASE_MS, 500)
                .with(PAXOS_HEARTBEAT_MS, 50)
                .with(PAXOS_ELECTION_JITTER_MS, 100)
                .with(PAXOS_RETRANSMIT_MS, 100)
                .with(PAXOS_BATCH_BYTES, 1 << 16)
                .with(PAXOS_CHUNK_BYTES, 1 << 16)
                .with(PAXOS_WINDOW_BYTES, 1 << 20)
                .with(PAXOS_QUEUED_BYTES, 1 << 20)
                .with(CLOCK_DRIFT_PERCENT, 1)
                .with(CLOCK_TICK_MS, 20)
                .with(CALLS_MAX_OPEN, 1_000);
        return new Conditions(replicas, settings, Weather.CALM, 500_000, 50_000, 0, false);
    }

    /** The same conditions with a network that loses nothing. */
    public Conditions withCalmWeather() {
        return new Conditions(
                replicas, settings.with(CALLS_MAX_OPEN, 1_000), Weather.CALM, syncNanos, turnNanos, spares, harsh);
    }

    /** The same conditions with other settings. */
    public Conditions with(Settings other) {
        return new Conditions(replicas, other, weather, syncNanos, turnNanos, spares, harsh);
    }

    /** The same conditions with {@code count} spare replicas. */
    public Conditions withSpares(int count) {
        return new Conditions(replicas, settings, weather, syncNanos, turnNanos, count, harsh);
    }
}
