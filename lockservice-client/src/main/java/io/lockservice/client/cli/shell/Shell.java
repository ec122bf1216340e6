package io.lockservice.client.cli.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The environment in which a command runs.
 *
 * @param console the input and output
 * @param options the options that all commands have
 * @param broken fails if the client's event loop throws an {@link Error}, because pending operations may then
 *     never complete
 */
public record Shell(Console console, CellOptions options, CompletableFuture<Void> broken) {
    private static final int MOST_CONNECTIONS = 256;

    /** Creates the environment for one command. */
    public Shell(Console console, CellOptions options) {
        this(console, options, new CompletableFuture<>());
    }

    /** Creates a client for the cell in the options. Sends nothing yet. */
    public LockServiceClient connect() {
        return connect(addresses());
    }

    /** Creates a client for the replicas at these addresses. Sends nothing yet. */
    public LockServiceClient connect(List<Address> addresses) {
        return connect(addresses, false);
    }

    /** {@code waits}: see {@link CellCommand#waits}. */
    LockServiceClient connect(List<Address> addresses, boolean waits) {
        String[] urls = addresses.stream().map(Address::toString).toArray(String[]::new);
        long timeoutMs = options.timeoutMs();
        ClientOptions secured = options.identity().applyTo(ClientOptions.of(urls), console);
        LockServiceClient client = LockServiceClient.connect(secured.operationTimeoutMs(timeoutMs)
                .attemptTimeoutMs(Math.min(timeoutMs, 3_000))
                .maxConnections(MOST_CONNECTIONS)
                .traceparentFrom(() -> console.variable("TRACEPARENT"))
                .channel(waits));
        client.loop()
                .execute(() -> Vertx.currentContext().exceptionHandler(thrown -> {
                    if (thrown instanceof Error) {
                        broken.completeExceptionally(thrown);
                    }
                }));
        return client;
    }

    /** Sends an operation and waits for the response. */
    public Response ask(LockServiceClient client, Operation operation) throws InterruptedException {
        boolean isStale = options.stale().isGiven() && operation.method().equals(HttpMethod.GET);
        return await(client.execute(isStale ? Operation.get(options.stale().on(operation.path())) : operation));
    }

    /** Fetches all pages of a list and joins them. */
    public ArrayNode pages(LockServiceClient client, String path, String field) throws InterruptedException {
        return pages(client, options.stale().on(path), field, broken);
    }

    static ArrayNode pages(LockServiceClient client, String path, String field, CompletableFuture<Void> broken)
            throws InterruptedException {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        pages(client, path, broken, page -> {
            page.path(field).forEach(all::add);
            return true;
        });
        return all;
    }

    /** Gives each entry of a list to {@code action} as its page arrives. Stops early if nobody reads the output any more. */
    public void each(LockServiceClient client, String path, String field, Consumer<JsonNode> action)
            throws InterruptedException {
        pages(client, options.stale().on(path), broken, page -> {
            page.path(field).forEach(action);
            return !console.out().checkError();
        });
    }

    private static void pages(
            LockServiceClient client, String path, CompletableFuture<Void> broken, Predicate<JsonNode> goesOn)
            throws InterruptedException {
        String after = "";
        do {
            Operation next = Operation.get(Paths.query(path, Paths.parameter("after", after)));
            JsonNode page = await(client.execute(next), broken).json();
            after = goesOn.test(page) ? page.path("next").asText("") : "";
        } while (!after.isEmpty());
    }

    /** Waits for the result of {@code future}, or throws the exception it failed with. */
    public <T> T await(Future<T> future) throws InterruptedException {
        return await(future, broken);
    }

    static <T> T await(Future<T> future, CompletableFuture<Void> broken) throws InterruptedException {
        CompletableFuture<T> result = future.toCompletionStage().toCompletableFuture();
        try {
            CompletableFuture.anyOf(result, broken).get();
            return result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw CommandFailure.refused(
                    "failed",
                    "lockctl itself has failed, and the request may have been executed: " + e.getCause()
                            + ". Check before you repeat it. Do not replace the jar while lockctl runs");
        }
    }

    /** Whether a wait or a watch of {@code client} goes on after this failure. */
    public boolean goesOn(LockServiceClient client, RuntimeException failure) throws InterruptedException {
        return ExitStatus.of(failure) == ExitStatus.UNREACHABLE
                || onLoop(client, () -> client.retries().goesOn(failure));
    }

    /** Returns the pause in milliseconds after {@code failures} failures in a row. */
    public long pauseMs(LockServiceClient client, int failures) throws InterruptedException {
        return onLoop(client, () -> client.retries().pauseMs(failures));
    }

    /** From now on, tells the user if the cell stops accepting {@code client}; for commands that then go on. */
    public void noteRefusals(LockServiceClient client) {
        client.loop().execute(() -> new RefusalNotes(client, console).look());
    }

    private <T> T onLoop(LockServiceClient client, Supplier<T> question) throws InterruptedException {
        return await(client.loop().call(() -> Future.succeededFuture(question.get())));
    }

    /** Returns the addresses of the replicas. */
    public List<Address> addresses() {
        return options.addresses(console);
    }

    /** Whether to print JSON for programs. */
    public boolean json() {
        return options.json();
    }

    /** Prints {@code value} if the output is JSON; otherwise runs {@code people}, which prints text. */
    public void print(JsonNode value, Runnable people) {
        if (json()) {
            console.json(value);
        } else {
            people.run();
        }
    }

    /** Prints to standard error why a command failed, and returns the exit status. */
    public int failed(Throwable failure) {
        return failed(failure, "");
    }

    /** The same, with {@code advice} at the end of the message. */
    public int failed(Throwable failure, String advice) {
        if (json()) {
            ObjectNode problem = JsonNodeFactory.instance
                    .objectNode()
                    .put("code", ExitStatus.code(failure))
                    .put("detail", ExitStatus.detail(failure) + advice);
            console.err().println(problem);
        } else {
            console.note(ExitStatus.message(failure) + advice);
        }
        return ExitStatus.of(failure);
    }

    /** Creates a JSON object with a single list. */
    public static ObjectNode listed(String field, ArrayNode list) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        object.set(field, list);
        return object;
    }
}
