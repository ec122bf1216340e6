package io.lockservice.client.cli.render;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.calls.Records;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.registry.InstanceJson;
import io.lockservice.client.registry.ServiceInstance;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads files, directories and all services for a template. Call it on the client's loop. */
record CellReads(LockServiceClient client) {
    static final String SERVICES = "/ls/local/services";

    private static final String LABEL = "[a-z0-9]([a-z0-9_-]*[a-z0-9])?";

    /**
     * A proxy may refuse its whole file for one invalid host name. It also ignores case, so {@code A-web} would get the requests for
     * another team's {@code a-web}.
     */
    private static final Pattern LISTED = Pattern.compile("(?=.{1,63}$)" + LABEL + "(\\." + LABEL + ")*");

    private static final int NAMES_PER_REQUEST = 30;
    private static final String BYTE_ORDER_MARK = "\ufeff";

    /**
     * All services.
     *
     * @param instances those that are up, by service
     * @param notes what was left out, and why
     */
    record Services(Map<String, List<ServiceInstance>> instances, List<String> notes) {}

    /** The text of a file; empty if it does not exist. */
    Future<Optional<String>> file(String name) {
        return client.execute(Operation.get(Paths.file(name)))
                .map(read -> Optional.of(decoded(read.body().getBytes())))
                .recover(failure -> ifMissing(failure, Optional.empty()));
    }

    /** The text of the readable files below a directory, by their paths in it. */
    Future<Map<String, String>> directory(String name) {
        Map<String, String> files = new TreeMap<>();
        return pages(Paths.node(name) + "?descendants=true&content=true", "", page -> {
                    int start = page.path("stat").path("name").asText().length() + 1;
                    for (JsonNode each : page.path("descendants")) {
                        Content content = NodeJson.content(each);
                        if (content != null && each.path("kind").asText().equals("file")) {
                            files.put(each.path("name").asText().substring(start), decoded(content.bytes()));
                        }
                    }
                })
                .map(files)
                .recover(failure -> ifMissing(failure, Map.of()));
    }

    /** With a few requests, because a long poll for each service would let one team use up those that a caller may have. */
    Future<Services> services() {
        Services all = new Services(new TreeMap<>(), new ArrayList<>());
        Consumer<JsonNode> list = page -> page.path("services").forEach(each -> {
            String name = each.path("name").asText();
            if (LISTED.matcher(name).matches()) {
                all.instances().put(name, List.of());
            } else {
                all.notes()
                        .add(
                                "leaving out the service " + name
                                        + ": `services` has only names that are host names in lower case, of up to 63 characters");
            }
        });
        return pages(Paths.SERVICES + "?status=any", "", list)
                .recover(failure -> Problems.isBadField(failure, "status")
                        ? pages(Paths.SERVICES, "", list)
                        : Future.failedFuture(failure))
                .compose(listed -> inBatches(List.copyOf(all.instances().keySet()), NAMES_PER_REQUEST, all))
                .map(all);
    }

    private Future<Void> inBatches(List<String> names, int size, Services into) {
        if (names.isEmpty()) {
            return Future.succeededFuture();
        }
        int end = Math.min(size, names.size());
        Promise<Void> done = Promise.promise();
        batch(names.subList(0, end), into)
                .compose(read -> inBatches(names.subList(end, names.size()), size, into))
                // Each step ends in a turn of its own, so that thousands of them do not fill the stack.
                .onComplete(result -> client.loop().execute(() -> done.handle(result)));
        return done.future();
    }

    private Future<Void> batch(List<String> names, Services into) {
        return client.execute(Operation.get(Paths.SERVICES + "?names=" + String.join(",", names)))
                .transform(read -> {
                    if (read.succeeded()) {
                        read.result()
                                .json()
                                .path("services")
                                .properties()
                                .forEach(each -> into.instances()
                                        .put(
                                                each.getKey(),
                                                InstanceJson.read(
                                                        each.getKey(),
                                                        Records.list(each.getValue(), ServiceApi.Instance.class))));
                        return Future.succeededFuture();
                    }
                    if (!Problems.isCode(read.cause(), ProblemCode.CONTENT_TOO_LARGE)) {
                        return Future.failedFuture(read.cause());
                    }
                    if (names.size() > 1) {
                        return inBatches(names, 1, into);
                    }
                    into.notes().add("leaving out the instances of " + names.get(0) + ": they do not fit into a reply");
                    return Future.succeededFuture();
                });
    }

    private Future<Void> pages(String path, String after, Consumer<JsonNode> action) {
        return client.execute(Operation.get(Paths.query(path, Paths.parameter("after", after))))
                .compose(response -> {
                    JsonNode page = response.json();
                    action.accept(page);
                    String next = page.path("next").asText("");
                    return next.isEmpty() ? Future.succeededFuture() : pages(path, next, action);
                });
    }

    private static <T> Future<T> ifMissing(Throwable failure, T nothing) {
        return Problems.isCode(failure, ProblemCode.NO_SUCH_NODE)
                ? Future.succeededFuture(nothing)
                : Future.failedFuture(failure);
    }

    /** Bytes that are not UTF-8 become a character that no plain word has. */
    private static String decoded(byte[] bytes) {
        String decoded = new String(bytes, UTF_8);
        return decoded.startsWith(BYTE_ORDER_MARK) ? decoded.substring(1) : decoded;
    }
}
