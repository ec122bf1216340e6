package io.lockservice.client.cli.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Pending;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.calls.Page;
import io.lockservice.client.calls.Raw;
import io.lockservice.client.internal.pages.Pages;
import io.lockservice.client.transport.Address;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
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
    private static final long ATTEMPT_MS = 3_000;

    /** The variable in which {@code lockctl register} passes {@code SERVICE/INSTANCE} to its command. */
    public static final String INSTANCE_VARIABLE = "LOCKSERVICE_INSTANCE";

    /** The least of {@link #goodbyeMs}. */
    public static final long GOODBYE_MS = 5_000;

    private static final int MAX_CONNECTIONS = 256;

    /** Creates the environment for one command. */
    public Shell(Console console, CellOptions options) {
        this(console, options, new CompletableFuture<>());
    }

    /** How long a command that ends waits to give back what it holds. After that, the lease runs out. */
    public long goodbyeMs() {
        return Math.max(GOODBYE_MS, options.timeoutMs() / 2);
    }

    /** Creates a client for a few calls at a time to the cell in the options. Sends nothing yet. */
    public LockServiceClient connect() {
        return options.stayWith(LockServiceClient.timed(() -> forFewCalls(forCell())));
    }

    /** The same, but the client uses no other replicas than those at these addresses, and only if they are of the command's cell. */
    public LockServiceClient connect(List<Address> addresses) {
        return LockServiceClient.timed(() -> forFewCalls(onlyAt(addresses).cellId(options.cellIdInUse(console))));
    }

    /** Creates the client that programs have, with or without channels. It takes longer to start. */
    public LockServiceClient connectWithVertx(boolean channel) {
        LockServiceClient client = LockServiceClient.timed(() -> LockServiceClient.connect(
                forCell().maxConnections(MAX_CONNECTIONS).channel(channel)));
        client.loop().execute(() -> Vertx.currentContext().exceptionHandler(this::thrownOnLoop));
        return options.stayWith(client);
    }

    private ClientOptions forCell() {
        return at(addresses()).cellId(options.cellId(console)).cellChangeListener(console::note);
    }

    /** A command that asks each replica once reports a silent one soon, unless the user has allowed more time. */
    private ClientOptions onlyAt(List<Address> addresses) {
        ClientOptions chosen = at(addresses).followLeader(false);
        return addresses.size() == 1 && options.isPatient() ? chosen.attemptTimeoutMs(options.timeoutMs()) : chosen;
    }

    private ClientOptions at(List<Address> addresses) {
        long timeoutMs = options.timeoutMs();
        // A replica that hangs must leave time for another one.
        long attemptMs = addresses.size() > 1 ? (timeoutMs + 1) / 2 : timeoutMs;
        return options.forClient(addresses, console)
                .operationTimeoutMs(timeoutMs)
                .attemptTimeoutMs(Math.min(attemptMs, ATTEMPT_MS))
                .traceparentFrom(() -> console.variable("TRACEPARENT"));
    }

    private LockServiceClient forFewCalls(ClientOptions chosen) {
        LockServiceClient client = LockServiceClient.connectForFewCalls(chosen);
        client.loop()
                .execute(() -> Thread.currentThread().setUncaughtExceptionHandler((_, thrown) -> thrownOnLoop(thrown)));
        return client;
    }

    private void thrownOnLoop(Throwable thrown) {
        if (thrown instanceof Error) {
            broken.completeExceptionally(thrown);
        }
    }

    /** Sends a call, as a stale read if the user has asked for that. */
    public <T> Pending<T> begin(LockServiceClient client, ApiCall<T> call) {
        return client.call(options.stale().on(call));
    }

    /** Sends a call and waits for the reply. A write gets the {@link InheritedFence}. */
    public <T> T call(LockServiceClient client, ApiCall<T> call) throws InterruptedException {
        if (InheritedFence.suits(call)) {
            options.fence().resolve(this, client);
        }
        return await(begin(client, options.fence().on(call)).future());
    }

    /** Sends a call to one replica, once. */
    public <T> Future<T> callAt(Address replica, ApiCall<T> call) {
        return callOnce(connect(List.of(replica)), options.stale().on(call));
    }

    /** Asks a replica of any cell for the id of its cell. The result is empty if it knows none, or does not answer soon. */
    public Future<String> cellIdAt(Address replica) {
        // This route needs no credentials, which another cell may refuse.
        ApiCall<Raw<CellApi.Liveness>> call = CellApi.isLive().raw();
        return callOnce(forFewCalls(onlyAt(List.of(replica))), call)
                .map(reply -> reply.response().cellId())
                .otherwise("");
    }

    private static <T> Future<T> callOnce(LockServiceClient client, ApiCall<T> call) {
        // The client's own future could not call its handlers after the shutdown.
        Promise<T> reply = Promise.promise();
        client.call(call.with(ApiRequest::onlyOnce)).future().onComplete(result -> {
            reply.handle(result);
            client.shutdown();
        });
        return reply.future();
    }

    /** Sends a call. Prints the cell's JSON if the output is JSON; otherwise gives the reply to {@code people}, which prints text. */
    public <T> void show(LockServiceClient client, ApiCall<T> call, Consumer<T> people) throws InterruptedException {
        Raw<T> reply = call(client, call.raw());
        print(reply.json(), () -> people.accept(reply.value()));
    }

    /** Returns the entries of all pages of a list. */
    public <P extends Page, T> List<T> all(LockServiceClient client, ApiCall<P> first, Function<P, List<T>> entries)
            throws InterruptedException {
        return await(Pages.all(page -> begin(client, page), first, entries).future());
    }

    /** Gives each page of a list to {@code action}, on this thread. Stops early if nobody reads the output any more. */
    public <P extends Page> void each(LockServiceClient client, ApiCall<P> first, Consumer<P> action)
            throws InterruptedException {
        for (ApiCall<P> next = first; next != null; ) {
            P page = call(client, next);
            action.accept(page);
            next = console.out().checkError() ? null : Pages.after(first, page);
        }
    }

    /** For a watch, which users of other tools expect to exit after {@code --timeout}. Tells them at that time that it continues. */
    public void explainTimeout(LockServiceClient client) {
        String note =
                "the watch continues: --timeout limits only the time to reach the cell. Use --count or timeout(1) to limit a watch";
        client.loop()
                .execute(() -> client.loop().after(options.timeoutMs(), () -> {
                    if (options.hasTimeout() && client.retries().connection().wasAccepted()) {
                        // Standard error may be a full pipe.
                        Thread.ofPlatform().name("timeout").daemon().start(() -> console.note(note));
                    }
                }));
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
                            + ". Check before you repeat it. "
                            + (e.getCause() instanceof OutOfMemoryError
                                    ? "Give lockctl a larger heap, for example with LOCKCTL_JAVA_OPTIONS=-Xmx1g"
                                    : "Do not replace the jar while lockctl runs"));
        }
    }

    /** Whether a wait or a watch of {@code client} is retried after this failure. */
    public boolean isRetryable(LockServiceClient client, RuntimeException failure) throws InterruptedException {
        return ExitStatus.of(failure) == ExitStatus.UNREACHABLE
                || onLoop(client, () -> client.retries().isRetryable(failure));
    }

    /** Returns the pause in milliseconds after {@code failures} failures in a row. */
    public long pauseMs(LockServiceClient client, int failures) throws InterruptedException {
        return onLoop(client, () -> client.retries().pauseMs(failures));
    }

    /** From now on, tells the user if the cell stops accepting {@code client}; for commands that then go on. */
    public void noteRefusals(LockServiceClient client) {
        client.loop().execute(() -> new RefusalNotes(client, console).reportRefusals());
    }

    private <T> T onLoop(LockServiceClient client, Supplier<T> question) throws InterruptedException {
        return await(client.loop().call(() -> Future.succeededFuture(question.get())));
    }

    /** Returns the variables for a program's own {@code lockctl}, which finds the cell even if the user's addresses are gone by now. */
    public Map<String, String> environment(LockServiceClient client) {
        Map<String, String> variables = options.environment(console);
        for (Address learned : client.learnedAddresses()) {
            variables.merge(CellOptions.VARIABLE, learned.toString(), (given, more) -> given + "," + more);
        }
        return variables;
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

    /** Returns a word as the user has to type it into a shell. */
    public static String quoted(String word) {
        return word.matches("[\\w./:,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Creates a JSON object with a single list. */
    public static ObjectNode listed(String field, ArrayNode list) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        object.set(field, list);
        return object;
    }

    /** Creates a JSON object with a single list, which has the JSON of each entry. */
    public static <T> ObjectNode listed(String field, List<T> entries, Function<T, JsonNode> json) {
        return listed(
                field,
                JsonNodeFactory.instance
                        .arrayNode()
                        .addAll(entries.stream().map(json).toList()));
    }
}
