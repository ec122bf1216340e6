package io.lockservice.sim.cluster;

import io.lockservice.replica.CellId;
import io.lockservice.replica.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Loses, delays, repeats and reorders messages between replicas, cuts links in one or both directions, and limits their bandwidth. */
public final class Network {
    /** A replica, the incarnation of its data, its version and the id of its cell at the time of sending. */
    public record Sender(int id, long dataIncarnation, int version, CellId cellId) {}

    /** Receives the messages. */
    public interface Destination {
        /** Called when {@code message} has arrived at {@code to}. */
        void arrived(Sender from, int to, Message message);
    }

    private final Scheduler scheduler;
    private final SplittableRandom random;
    private final Destination destination;
    private final Set<Long> cut = new HashSet<>();
    private final Map<Integer, List<Runnable>> held = new TreeMap<>();
    private final Map<Integer, SlowLine.Speed> speeds = new TreeMap<>();
    private final Map<List<Object>, SlowLine> lines = new HashMap<>();
    private Weather weather;

    Network(Scheduler scheduler, SplittableRandom random, Weather weather, Destination destination) {
        this.scheduler = scheduler;
        this.random = random;
        this.weather = weather;
        this.destination = destination;
    }

    /** Sends a message, which the weather may lose, delay or repeat. */
    public void send(Sender from, int to, Message message) {
        List<Runnable> waiting = held.get(from.id());
        if (waiting != null) {
            waiting.add(() -> send(from, to, message));
            return;
        }
        SlowLine.Speed speed = speeds.getOrDefault(to, speeds.get(from.id()));
        if (speed != null) {
            lines.computeIfAbsent(List.of(from, to), first -> line(from, to, speed))
                    .send(message);
            return;
        }
        boolean lost = random.nextDouble() < weather.lossChance();
        boolean repeated = random.nextDouble() < weather.repeatChance();
        if (!lost) {
            deliverLater(from, to, message);
        }
        if (repeated) {
            deliverLater(from, to, message);
        }
    }

    private SlowLine line(Sender from, int to, SlowLine.Speed speed) {
        return new SlowLine(
                scheduler,
                speed,
                () -> random.nextDouble() < weather.lossChance(),
                message -> deliver(from, to, message));
    }

    /** Gives each link from and to {@code replica} a bandwidth and a fixed delay, until {@link #widen}. */
    public void narrow(int replica, long bytesPerSecond, long delayNanos, int leastEnvelopeBytes) {
        speeds.put(replica, new SlowLine.Speed(bytesPerSecond, delayNanos, leastEnvelopeBytes));
    }

    /** The bytes that the narrow links have carried. */
    public long carriedBytes() {
        return lines.values().stream().mapToLong(SlowLine::carriedBytes).sum();
    }

    /** Ends all limits of bandwidth. What waits on a narrow link is lost. */
    public void widen() {
        speeds.clear();
        lines.values().forEach(SlowLine::close);
        lines.clear();
    }

    /** Holds up what {@code from} sends until {@link #release}, as connections do that have lost a packet. */
    public void hold(int from) {
        held.putIfAbsent(from, new ArrayList<>());
    }

    /** Sends all that was held up. */
    public void release() {
        List<List<Runnable>> waiting = List.copyOf(held.values());
        held.clear();
        waiting.forEach(sends -> sends.forEach(Runnable::run));
    }

    /** Cuts the link in one direction only. */
    public void cut(int from, int to) {
        cut.add(link(from, to));
    }

    /** Cuts the link in both directions. */
    public void cutBoth(int left, int right) {
        cut(left, right);
        cut(right, left);
    }

    /** Restores all links. */
    public void mend() {
        cut.clear();
    }

    /** Whether the link is open in this direction. */
    public boolean isOpen(int from, int to) {
        return !cut.contains(link(from, to));
    }

    /** Skips {@code draws} random numbers, so that messages get other delays and losses. */
    public void vary(long draws) {
        for (long i = 0; i < draws; i++) {
            random.nextLong();
        }
    }

    /** Changes the weather for messages sent from now on. */
    public void weather(Weather newWeather) {
        weather = newWeather;
    }

    private void deliverLater(Sender from, int to, Message message) {
        long delay = weather.delayNanos() / 2 + random.nextLong(weather.delayNanos() + 1);
        if (random.nextDouble() < weather.lateChance()) {
            delay += random.nextLong(weather.lateNanos() + 1);
        }
        scheduler.after(delay, () -> deliver(from, to, message));
    }

    private void deliver(Sender from, int to, Message message) {
        if (isOpen(from.id(), to)) {
            destination.arrived(from, to, message);
        }
    }

    private static long link(int from, int to) {
        return ((long) from << 32) | to;
    }
}
