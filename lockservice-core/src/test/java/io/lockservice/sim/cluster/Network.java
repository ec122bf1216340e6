package io.lockservice.sim.cluster;

import io.lockservice.replica.CellId;
import io.lockservice.replica.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Loses, delays, repeats and reorders messages between replicas, and cuts links in one or both directions. */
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
        boolean lost = random.nextDouble() < weather.lossChance();
        boolean repeated = random.nextDouble() < weather.repeatChance();
        if (!lost) {
            deliverLater(from, to, message);
        }
        if (repeated) {
            deliverLater(from, to, message);
        }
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

    /** Changes the weather for messages sent from now on. */
    public void weather(Weather newWeather) {
        weather = newWeather;
    }

    private void deliverLater(Sender from, int to, Message message) {
        long delay = weather.delayNanos() / 2 + random.nextLong(weather.delayNanos() + 1);
        if (random.nextDouble() < weather.lateChance()) {
            delay += random.nextLong(weather.lateNanos() + 1);
        }
        scheduler.after(delay, () -> {
            if (isOpen(from.id(), to)) {
                destination.arrived(from, to, message);
            }
        });
    }

    private static long link(int from, int to) {
        return ((long) from << 32) | to;
    }
}
