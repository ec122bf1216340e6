package io.lockservice.derived;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Health;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.server.registry.Status;
import io.lockservice.text.HostPort;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a replica must show, computed from the files that it has now. Shares only the formats of the files with the product. */
final class Computed extends Facts {
    private final ReplicaProbe replica;
    private final String cell;

    /** Has an entry for each directory of a service. */
    private final Map<String, List<Registered>> services = new TreeMap<>();

    private final boolean knowsServices;

    Computed(ReplicaProbe replica, List<Copy> copies) {
        this.replica = replica;
        JsonNode status = replica.json("/v1/cell");
        cell = status.path("cell").asText();
        GAUGES.forEach((field, gauge) ->
                put("gauge " + gauge, Stream.of(status.path(field).asLong())));
        knowsServices = readServices();
        services.forEach(this::describe);
        services.keySet().stream().collect(Collectors.groupingBy(DnsLabel::of)).forEach(this::describeDns);
        copies.forEach(copy -> put(copy.key(), original(copy)));
    }

    String cell() {
        return cell;
    }

    Map<String, List<Registered>> services() {
        return services;
    }

    /** Whether the caller may list the services. */
    boolean knowsServices() {
        return knowsServices;
    }

    private boolean readServices() {
        Map<Name, JsonNode> nodes = new HashMap<>();
        try {
            replica.pages("/v1/nodes/ls/local/services?descendants=true&content=true", "descendants")
                    .forEach(node -> nodes.put(new Name(node.path("name").asText()), node));
        } catch (ReplicaProbe.Refused refused) {
            return false;
        }
        nodes.forEach((name, node) -> {
            if (name.depth() == 2) {
                services.computeIfAbsent(name.leaf(), none -> new ArrayList<>());
            }
            Registered instance = name.depth() == 3 && InstanceMark.of(name) == null ? instance(name, nodes) : null;
            if (instance != null) {
                services.computeIfAbsent(Objects.requireNonNull(name.parent()).leaf(), none -> new ArrayList<>())
                        .add(instance);
            }
        });
        return true;
    }

    private @Nullable Registered instance(Name name, Map<Name, JsonNode> nodes) {
        JsonNode file = Objects.requireNonNull(nodes.get(name));
        Content content = content(file);
        ServiceInstance instance = content == null ? null : ServiceInstance.of(content);
        String owner = file.path("owner").textValue();
        if (instance == null || (file.path("ephemeral").asBoolean() && owner == null && !isLocked(name))) {
            return null;
        }
        Content drain = content(nodes.get(InstanceMark.DRAIN.beside(name)));
        Content check = content(nodes.get(InstanceMark.CHECK.beside(name)));
        return new InstanceFiles(
                        new InstanceFiles.Registration(
                                instance,
                                owner,
                                file.path("instance").asLong(),
                                file.path("contentGeneration").asLong()),
                        drain == null ? null : new Health(Status.DRAINING, InstanceFiles.drainReason(drain)),
                        check == null ? null : result(ReplicaProbe.parse(new String(check.bytes(), UTF_8))))
                .shown(name.leaf());
    }

    private static InstanceFiles.Result result(JsonNode mark) {
        Status status = Objects.requireNonNullElse(Status.of(mark.path("status").asText()), Status.UP);
        return new InstanceFiles.Result(
                new Health(status, mark.path("reason").asText("")),
                mark.path("target").asText());
    }

    private static @Nullable Content content(@Nullable JsonNode file) {
        if (file != null && file.has("content")) {
            return new Content(file.path("content").asText().getBytes(UTF_8));
        }
        return file == null || !file.has("contentBase64")
                ? null
                : new Content(
                        Base64.getDecoder().decode(file.path("contentBase64").asText()));
    }

    private boolean isLocked(Name name) {
        return !replica.json("/v1/locks" + encoded(name.path())).path("holders").isEmpty();
    }

    static String encoded(String path) {
        return URLEncoder.encode(path, UTF_8).replace("+", "%20").replace("%2F", "/");
    }

    private void describe(String service, List<Registered> all) {
        put("registry " + service, all.stream().map(Computed::json));
        put("resolved " + service, up(service).map(Computed::json));
        put("list " + service, all.stream().map(each -> each.health().status().label()));
        put("metric " + service, all.stream().map(each -> each.health().status().label()));
        put(
                "prometheus " + service,
                all.stream()
                        .filter(Registered::hasValidAddress)
                        .map(each -> each.id() + " " + hostAndPort(each) + " "
                                + each.health().status().label()));
        put(
                "traefik " + DnsLabel.exact(service),
                up(service).filter(Registered::hasValidAddress).map(Computed::hostAndPort));
    }

    private static JsonNode json(Registered instance) {
        return ReplicaProbe.parse(instance.json().getValue());
    }

    private static String hostAndPort(Registered each) {
        return HostPort.of(each.instance().address(), each.instance().port());
    }

    private Stream<Registered> up(String service) {
        return services.getOrDefault(service, List.of()).stream()
                .filter(each -> each.health().isUp());
    }

    private void describeDns(String label, List<String> named) {
        List<ServiceInstance> all = named.stream()
                .flatMap(this::up)
                .filter(Registered::hasValidAddress)
                .map(Registered::instance)
                .toList();
        put(
                "dns " + label,
                Stream.concat(
                        all.stream().map(each -> each.weight() + " " + each.port()),
                        all.stream()
                                .map(ServiceInstance::address)
                                .filter(address -> address.matches("[0-9.]+"))
                                .distinct()));
    }

    private Stream<String> original(Copy copy) {
        String path = "/v1/nodes" + encoded(copy.name());
        return switch (copy.kind()) {
            case SERVICE ->
                up(copy.name())
                        .map(each -> Copy.instance(
                                each.id(),
                                each.instance().address(),
                                each.instance().port(),
                                Objects.requireNonNullElse(each.session(), "")));
            case NODE ->
                Stream.of(replica.json(path))
                        .filter(node -> !node.isMissingNode())
                        .map(Computed::node);
            case CHILDREN ->
                replica.pages(path + "?children=true", "children").stream().map(Computed::node);
        };
    }

    private static String node(JsonNode stat) {
        return Copy.node(
                stat.path("name").asText(),
                stat.path("ephemeral").asBoolean(),
                stat.path("instance").asLong(),
                stat.path("contentGeneration").asLong(),
                stat.path("lockGeneration").asLong(),
                stat.path("aclGeneration").asLong(),
                stat.path("childGeneration").asLong());
    }
}
