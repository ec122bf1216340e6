package io.lockservice.client.grpc;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static io.lockservice.process.Waiting.untilAsserted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.cell.Registrar;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.lockservice.client.testkit.LockServiceTest;
import io.vertx.core.Context;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real gRPC servers and channels, with a real cell. */
@SuppressWarnings("NullAway.Init")
@Tag("long")
final class GrpcCellTest extends CellTest {
    private static final String NONE = "UNAVAILABLE: no instance of web is up";

    private final List<NamedServer> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private Registrar registrar;
    private NameRegistry names;
    private NameResolverProvider registered;
    private ManagedChannel web;

    @BeforeEach
    void start() {
        registrar = new Registrar(cell);
        openAsTheManualDoes(client());
    }

    private void openAsTheManualDoes(LockServiceClient client) {
        NameRegistry registry = NameRegistry.of(client, "caller on host-a");
        NameResolverProvider provider = LockServiceNameResolverProvider.of(registry);
        NameResolverRegistry.getDefaultRegistry().register(provider);

        ManagedChannel channel = Grpc.newChannelBuilder("lockservice:///web", InsecureChannelCredentials.create())
                .defaultLoadBalancingPolicy("round_robin")
                .build();
        names = registry;
        registered = provider;
        web = channel;
        channels.add(channel);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (ManagedChannel channel : channels) {
            assertTrue(channel.shutdownNow().awaitTermination(30, TimeUnit.SECONDS));
        }
        NameResolverRegistry.getDefaultRegistry().deregister(registered);
        for (NamedServer server : servers) {
            server.kill();
        }
    }

    @Test
    void theFirstCallOfAChannelSaysThatNoInstanceIsUp() {
        assertEquals(NONE, call(web));
        assertEquals(NONE, call(open("lockservice:///web")));
    }

    @Test
    @Tag("slow")
    @LockServiceTest
    void aChannelFollowsInstancesThatComeFailDrainAndGoWhileTheLeaderIsKilled() throws Exception {
        awaitAnswers(web, NONE);
        add("a");
        NamedServer b = add("b");
        awaitAnswers(web, "a", "b");

        cell.killLeader();
        assertEquals(Set.of("a", "b"), answers(web));
        add("c");
        awaitAnswers(web, "a", "b", "c");
        cell.repair();

        b.kill();
        cell.killLeader();
        awaitAnswers(web, "a", "c");
        registrar.expire("b");
        cell.repair();

        cell.killLeader();
        registrar.drain("a");
        awaitAnswers(web, "c");
        registrar.remove("c");
        // If the channel still had b, the error would be that of its connection.
        awaitAnswers(web, NONE);
        registrar.undoDrain("a");
        awaitAnswers(web, "a");
    }

    @Test
    @Tag("slow")
    @LockServiceTest
    void aRollingRestartOfTenInstancesLosesNoCall() throws Exception {
        Set<String> up = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            add("web-" + i);
            up.add("web-" + i);
        }
        awaitAnswers(web, up.toArray(String[]::new));
        for (int i = 0; i < 10; i++) {
            String id = "web-" + i;
            if (i == 5) {
                cell.killLeader();
            }
            registrar.drain(id);
            up.remove(id);
            callWithoutFailureUntil(up);
            servers.get(i).kill();
            add(id);
            registrar.undoDrain(id);
            up.add(id);
            callWithoutFailureUntil(up);
        }
    }

    @Test
    void theLastInstanceCanBeDrainedAndFinishesItsCalls() throws Exception {
        NamedServer a = add("a");
        ManagedChannel pickFirst = open("lockservice:///web");
        awaitAnswers(web, "a");
        awaitAnswers(pickFirst, "a");
        Future<String> held = ClientCalls.futureUnaryCall(web.newCall(NamedServer.WHO, CallOptions.DEFAULT), "hold");
        Runnable answer = a.held.get();

        registrar.drain("a");
        awaitAnswers(web, NONE);
        awaitAnswers(pickFirst, NONE);
        answer.run();
        assertEquals("a", held.get());

        Future<String> patient =
                ClientCalls.futureUnaryCall(web.newCall(NamedServer.WHO, CallOptions.DEFAULT.withWaitForReady()), "");
        registrar.undoDrain("a");
        assertEquals("a", patient.get());
        add("b");
        awaitAnswers(web, "a", "b");
    }

    @Test
    void aTagSelectsInstancesAndHostNamesWork() throws Exception {
        add("a");
        add("b", JsonObject.of("address", "localhost", "tags", List.of("light blue", "r&d")));
        result(client().execute(ApiRequest.put("/v1/files/ls/local/services/web/by-hand")
                .withBody(JsonObject.of("address", "no host", "port", 1).toBuffer())));
        awaitAnswers(web, "a", "b");
        awaitAnswers(open("lockservice:///web?tag=light%20blue"), "b");
        awaitAnswers(open("lockservice:///web?tag=r%26d&tag=light%20blue"), "b");
        awaitAnswers(
                open("lockservice:///web?tag=r%26d&tag=red"),
                "UNAVAILABLE: no instance of web with the tag r&d and red is up");
        awaitAnswers(open("lockservice:///web?tag=red"), "UNAVAILABLE: no instance of web with the tag red is up");
    }

    @Test
    void aChannelWithTheTagOfTheLeaderFollowsAHandOver() throws Exception {
        add("a");
        add("b");
        ManagedChannel leader = open("lockservice:///web?tag=leader");
        try (LockService candidates = LockService.connect(cell.urls())) {
            for (String id : List.of("a", "b")) {
                Future<Void> candidacy = candidates
                        .async()
                        .startCandidacy("/ls/local/election", Hold::waitLost, LockOption.advertise("web", id));
                awaitAnswers(leader, id);
                candidacy.cancel(true);
            }
            awaitAnswers(leader, "UNAVAILABLE: no instance of web with the tag leader is up");
        }
    }

    @Test
    void theExecutorsOfAChannelAreNotCalledOnTheEventLoop() throws Exception {
        Set<Boolean> onLoop = ConcurrentHashMap.newKeySet();
        Executor direct = task -> {
            onLoop.add(Context.isOnEventLoopThread());
            task.run();
        };
        ManagedChannel channel = Grpc.newChannelBuilder("lockservice:///web", InsecureChannelCredentials.create())
                .offloadExecutor(direct)
                .executor(direct)
                .build();
        channels.add(channel);
        Future<String> patient = ClientCalls.futureUnaryCall(
                channel.newCall(NamedServer.WHO, CallOptions.DEFAULT.withWaitForReady()), "");
        add("a", JsonObject.of("address", "localhost"));
        assertEquals("a", patient.get());
        assertEquals(Set.of(false), onLoop);
    }

    @Test
    @LockServiceTest(replicas = 1)
    void anIdleChannelWakesUpWhileTheCellIsAway() throws Exception {
        add("a");
        ManagedChannel other = open("lockservice:///web");
        awaitAnswers(web, "a");
        awaitAnswers(other, "a");
        other.shutdownNow();
        web.enterIdle();
        cell.replicas().forEach(cell::kill);
        assertEquals(Set.of("a"), answers(web));
        assertFalse(Objects.requireNonNull(names.services().get("web")).isClosed());
        cell.repair();
        add("b");
        awaitAnswers(web, "a", "b");
    }

    @Test
    @LockServiceTest(replicas = 1)
    void aChannelThatStartsBeforeTheCellRecovers() throws Exception {
        NameResolverRegistry.getDefaultRegistry().deregister(registered);
        openAsTheManualDoes(cell.client("impatient", options -> options.operationTimeoutMs(2_000)));
        add("a");
        cell.replicas().forEach(cell::kill);
        String failure = call(web);
        assertTrue(failure.startsWith("UNAVAILABLE: cannot ask the cell for web"), failure);
        cell.repair();
        awaitAnswers(web, "a");
    }

    @Test
    @Tag("slow")
    void aServiceThatTheProgramHasClosedIsResolvedAgain() throws Exception {
        add("a");
        awaitAnswers(web, "a");
        Service shared = result(names.resolve("web"));
        shared.close();
        add("b");
        awaitAnswers(web, "a", "b");
    }

    @Test
    void anInvalidTargetSaysWhatToWriteAndOtherSchemesStay() {
        for (String target : List.of("//web", "web", "///", "///a/b", "///web?tags=a", "///web?tag=a&b", "///web#a")) {
            Exception refusal = assertThrows(IllegalArgumentException.class, () -> open("lockservice:" + target));
            assertTrue(String.valueOf(refusal.getMessage()).contains("write lockservice:///web"), target);
        }
        assertEquals("web", web.authority());
        assertEquals("a%40b_c", open("lockservice:///a@b_c").authority());
        assertEquals("dns", NameResolverRegistry.getDefaultRegistry().getDefaultScheme());
        assertNull(names.services().get("web"), "a channel asks nothing before its first call");
    }

    private NamedServer add(String id) throws IOException {
        return add(id, new JsonObject());
    }

    private NamedServer add(String id, JsonObject more) throws IOException {
        NamedServer server = new NamedServer(id);
        servers.add(server);
        registrar.add(id, server.port(), more);
        return server;
    }

    private ManagedChannel open(String target) {
        ManagedChannel channel = Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
                .build();
        channels.add(channel);
        return channel;
    }

    private void callWithoutFailureUntil(Set<String> expected) {
        until(expected + " answer", () -> answers(web), answers -> {
            assertTrue(answers.stream().allMatch(each -> each.startsWith("web-")), answers::toString);
            return answers.equals(expected);
        });
    }

    private static void awaitAnswers(ManagedChannel channel, String... expected) {
        untilAsserted(() -> assertEquals(Set.of(expected), answers(channel)));
    }

    /** Enough calls to reach each instance. */
    private static Set<String> answers(ManagedChannel channel) {
        Set<String> answers = new HashSet<>();
        for (int i = 0; i < 30; i++) {
            answers.add(call(channel));
        }
        return answers;
    }

    private static String call(ManagedChannel channel) {
        try {
            return ClientCalls.blockingUnaryCall(
                    channel, NamedServer.WHO, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), "");
        } catch (StatusRuntimeException failed) {
            return String.valueOf(failed.getMessage());
        }
    }
}
