package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.server.http.json.JsonText;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Divides the room of one reply among services. The creator with the fewest bytes so far adds the next instance, to its service with
 * the fewest bytes. So only the largest lose instances, and the work hardly exceeds what is sent. For one reply.
 */
final class FairReply {
    private static final Comparator<Share> SMALLEST_FIRST =
            Comparator.<Share>comparingLong(share -> share.bytes).thenComparingInt(share -> share.number);

    private final Map<String, Creator> creators = new LinkedHashMap<>();
    private final List<Service> services = new ArrayList<>();
    private long room;

    private static class Share {
        /** Breaks ties, so that each reply has the same instances. */
        final int number;

        long bytes;

        Share(int number) {
            this.number = number;
        }
    }

    private static final class Creator extends Share {
        final Queue<Service> waiting = new PriorityQueue<>(SMALLEST_FIRST);

        Creator(int number) {
            super(number);
        }
    }

    private static final class Service extends Share {
        final Name name;
        final int frameBytes;
        final Iterator<JsonText.Writing> instances;
        final List<String> taken = new ArrayList<>();
        boolean isIn;
        boolean isCut;

        Service(int number, Name name, int frameBytes, Iterator<JsonText.Writing> instances) {
            super(number);
            this.name = name;
            this.frameBytes = frameBytes;
            this.instances = instances;
        }
    }

    FairReply(long roomBytes) {
        this.room = roomBytes;
    }

    /** Adds a service that takes {@code frameBytes} even without instances. */
    void add(String creator, Name name, int frameBytes, Iterator<JsonText.Writing> instances) {
        Service service = new Service(services.size(), name, frameBytes, instances);
        services.add(service);
        creators.computeIfAbsent(creator, _ -> new Creator(service.number))
                .waiting
                .add(service);
    }

    /** Returns the JSON of the instances that fit, by service, in the order in which they were added. */
    Map<Name, List<String>> fill() {
        Queue<Creator> waiting = new PriorityQueue<>(SMALLEST_FIRST);
        waiting.addAll(creators.values());
        while (!waiting.isEmpty()) {
            Creator creator = waiting.remove();
            Service service = creator.waiting.remove();
            creator.bytes += takeNext(service);
            if (!service.isCut && service.instances.hasNext()) {
                creator.waiting.add(service);
            }
            if (!creator.waiting.isEmpty()) {
                waiting.add(creator);
            }
        }
        Map<Name, List<String>> filled = new LinkedHashMap<>();
        services.stream().filter(each -> each.isIn).forEach(each -> filled.put(each.name, each.taken));
        return filled;
    }

    /** The services of which {@link #fill} has left out some or all. */
    List<Name> cut() {
        return services.stream()
                .filter(each -> each.isCut)
                .map(each -> each.name)
                .toList();
    }

    /** Returns the bytes that it has used. */
    private long takeNext(Service service) {
        Buffer instance = service.instances.hasNext() ? JsonText.object(service.instances.next()) : null;
        long bytes = (service.isIn ? 0L : service.frameBytes) + (instance == null ? 0 : instance.length() + 1);
        if (bytes > room) {
            service.isCut = true;
            return 0;
        }
        if (instance != null) {
            service.taken.add(instance.toString());
        }
        service.isIn = true;
        service.bytes += bytes;
        room -= bytes;
        return bytes;
    }
}
