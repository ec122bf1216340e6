package io.lockservice.example.bank;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Moves money at random between five accounts. However many of these programs run, every report has the same total. */
public final class Bank {
    private static final String LOCAL_CELL = "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303";
    private static final String DIRECTORY = "/ls/local/examples/bank";
    private static final List<String> ACCOUNTS = List.of("a", "b", "c", "d", "e");

    private final LockServiceClient client;

    /** An account as it was read. {@code isUnchanged} is a guard that holds until somebody writes the account. */
    private record Account(long balance, JsonObject isUnchanged) {}

    private Bank(LockServiceClient client) {
        this.client = client;
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (LockServiceClient client = LockServiceClient.connect(
                System.getenv().getOrDefault("LOCKSERVICE_CELL", LOCAL_CELL).split(","))) {
            Bank bank = new Bank(client);
            bank.openAccounts();
            while (true) {
                bank.transferAtRandom();
                bank.report();
                Thread.sleep(200);
            }
        } catch (LockServiceException failure) {
            System.err.println(failure.getMessage());
            System.exit(1);
        }
    }

    /** Only the first program does this. For the others the guard does not hold. */
    private void openAccounts() {
        client.execute(Operation.put("/v1/nodes" + DIRECTORY).json(JsonObject.of("parents", true)))
                .await();
        JsonObject isFirst = JsonObject.of("name", file(ACCOUNTS.get(0)), "exists", false);
        transact(
                List.of(isFirst),
                ACCOUNTS.stream().map(name -> write(name, 100)).toList());
    }

    private void transferAtRandom() {
        List<String> names = new ArrayList<>(ACCOUNTS);
        for (int i = 0; i < 20; i++) {
            Collections.shuffle(names);
            transfer(names.get(0), names.get(1), ThreadLocalRandom.current().nextInt(1, 50));
        }
    }

    /** Moves the amount unless the first account has too little. */
    private void transfer(String from, String to, long amount) {
        if (from.equals(to) || amount <= 0) {
            throw new IllegalArgumentException("a transfer needs two different accounts and a positive amount");
        }
        boolean isDone = false;
        while (!isDone) {
            Account source = read(from);
            Account target = read(to);
            if (source.balance() < amount) {
                return;
            }
            // If another transfer has changed one of the accounts since, nothing is written, and this one reads again.
            JsonNode answer = transact(
                    List.of(source.isUnchanged(), target.isUnchanged()),
                    List.of(write(from, source.balance() - amount), write(to, target.balance() + amount)));
            isDone = answer.path("succeeded").asBoolean();
        }
    }

    /** A linearizable read. The leader answers from memory: while it has its lease, no other replica can lead. */
    private Account read(String name) {
        JsonNode node = client.execute(Operation.get("/v1/nodes" + file(name) + "?content=true"))
                .await()
                .json();
        JsonObject isUnchanged = JsonObject.of("name", file(name))
                .put("instance", node.path("instance").asLong())
                .put("contentGeneration", node.path("contentGeneration").asLong());
        return new Account(balance(node), isUnchanged);
    }

    /** Money could move between five single reads. The reads of one transaction all see the same moment. */
    private void report() {
        List<JsonObject> reads = ACCOUNTS.stream()
                .map(name -> JsonObject.of("op", "read", "name", file(name)))
                .toList();
        List<Long> balances = new ArrayList<>();
        transact(List.of(), reads).path("results").forEach(result -> balances.add(balance(result)));
        System.out.println(
                "total " + balances.stream().mapToLong(Long::longValue).sum() + " in " + balances);
    }

    private JsonNode transact(List<JsonObject> guards, List<JsonObject> then) {
        Operation transaction = Operation.post("/v1/txn")
                .json(JsonObject.of("guards", new JsonArray(guards), "then", new JsonArray(then)));
        try {
            return client.execute(transaction).await().json();
        } catch (OutcomeUnknownException unknown) {
            // A new transfer could move the money twice.
            // So ask for the outcome of the first one. The cell runs it now only if it never arrived.
            return client.execute(transaction.settling(unknown).withinMs(60_000))
                    .await()
                    .json();
        }
    }

    private static JsonObject write(String name, long balance) {
        return JsonObject.of("op", "write", "name", file(name), "content", Long.toString(balance));
    }

    private static long balance(JsonNode node) {
        return Long.parseLong(node.path("content").asText());
    }

    private static String file(String name) {
        return DIRECTORY + "/" + name;
    }
}
