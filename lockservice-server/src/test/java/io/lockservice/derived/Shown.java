package io.lockservice.derived;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** What a replica and its clients show, with the keys of {@link Computed}. */
final class Shown extends Facts {
    /** This many services are also asked for by name. The lists cover the others. */
    private static final int MOST_NAMED = 16;

    /** A reply of DNS has only a part of a larger service. */
    private static final int MOST_IN_DNS = 16;

    private static final Pattern SAMPLE = Pattern.compile("(\\w+)\\{(.*)} (\\S+)");
    private static final Pattern SERVICE_LABELS = Pattern.compile(".*service=\"(.*)\",status=\"(\\w+)\"");
    private static final String LABEL = "__meta_lockservice_";

    private final ReplicaProbe replica;
    private final Computed computed;

    /** The sources and the single keys that were read. */
    private final Set<String> covered = new HashSet<>();

    private final Set<String> names = new TreeSet<>();

    Shown(ReplicaProbe replica, Computed computed, List<Copy> copies) {
        this.replica = replica;
        this.computed = computed;
        read("gauge", this::metrics);
        if (computed.knowsServices()) {
            names.addAll(computed.services().keySet());
            read("list", this::list);
            read("prometheus", this::prometheus);
            read("traefik", this::traefik);
            boolean hasDns = replica.hasDns() && replica.isReady();
            names.stream().limit(MOST_NAMED).forEach(service -> named(service, hasDns));
            read("copy", () -> copies.forEach(copy -> put(copy.key(), copy.entries().stream())));
        }
    }

    /** Whether the absence of this fact means something. */
    boolean covers(String key) {
        return covered.contains(key) || covered.contains(key.substring(0, key.indexOf(' ')));
    }

    private void read(String sourceOrKey, Runnable reading) {
        try {
            reading.run();
            covered.add(sourceOrKey);
        } catch (ReplicaProbe.Refused refused) {
            covered.remove(sourceOrKey);
        }
    }

    private void metrics() {
        Map<String, List<String>> statuses = new TreeMap<>();
        for (String line : Objects.requireNonNull(replica.get("/metrics")).split("\n", -1)) {
            Matcher sample = SAMPLE.matcher(line);
            if (!sample.matches()) {
                continue;
            }
            Matcher labels = SERVICE_LABELS.matcher(sample.group(2));
            if (GAUGES.containsValue(sample.group(1))) {
                put("gauge " + sample.group(1), Stream.of((long) Double.parseDouble(sample.group(3))));
            } else if (sample.group(1).equals("lockservice_service_instances") && labels.matches()) {
                statuses.computeIfAbsent(labels.group(1).replaceAll("\\\\(.)", "$1"), none -> new ArrayList<>())
                        .addAll(Collections.nCopies(Integer.parseInt(sample.group(3)), labels.group(2)));
            }
        }
        if (computed.knowsServices()) {
            read("metric", () -> statuses.forEach((service, all) -> counts("metric", service, all)));
        }
    }

    private void list() {
        for (JsonNode service : replica.pages("/v1/services?status=any", "services")) {
            List<String> statuses = new ArrayList<>();
            for (Status status : Status.values()) {
                statuses.addAll(Collections.nCopies(service.path(status.label()).asInt(), status.label()));
            }
            counts("list", service.path("name").asText(), statuses);
        }
    }

    /** A service without instances may stay in a list for an hour, but only with its directory. */
    private void counts(String source, String service, List<String> statuses) {
        names.add(service);
        boolean isRetired = statuses.isEmpty() && !computed.services().containsKey(service);
        put(source + " " + service, isRetired ? Stream.of("listed") : statuses.stream());
    }

    private void prometheus() {
        Map<String, List<String>> targets = new TreeMap<>();
        for (JsonNode group : replica.json("/v1/discovery/prometheus")) {
            JsonNode labels = group.path("labels");
            targets.computeIfAbsent(labels.path(LABEL + "service").asText(), none -> new ArrayList<>())
                    .add(String.join(
                            " ",
                            labels.path(LABEL + "instance").asText(),
                            group.path("targets").path(0).asText(),
                            labels.path(LABEL + "status").asText()));
        }
        targets.forEach((service, all) -> put("prometheus " + service, all.stream()));
    }

    private void traefik() {
        for (Map.Entry<String, JsonNode> service :
                replica.json("/v1/discovery/traefik").at("/http/services").properties()) {
            put(
                    "traefik " + service.getKey(),
                    elements(service.getValue().at("/loadBalancer/servers"))
                            .map(server -> server.path("url").asText().replaceFirst("https?://", "")));
        }
    }

    private void named(String service, boolean hasDns) {
        String path = "/v1/services/" + Computed.encoded(service);
        instances("registry " + service, path + "?status=any");
        instances("resolved " + service, path);
        if (hasDns && computed.services().getOrDefault(service, List.of()).size() <= MOST_IN_DNS) {
            String label = DnsLabel.of(service);
            String name = label + ".service." + computed.cell() + ".ls";
            // An SRV record is priority, weight, port and target.
            Stream<String> located = replica.records(name, "SRV").stream()
                    .map(record -> record.substring(record.indexOf(' ') + 1, record.lastIndexOf(' ')));
            read(
                    "dns " + label,
                    () -> put("dns " + label, Stream.concat(located, replica.records(name, "A").stream())));
        }
    }

    private void instances(String key, String target) {
        read(key, () -> put(key, elements(replica.json(target).path("instances"))));
    }

    private static Stream<JsonNode> elements(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false);
    }
}
