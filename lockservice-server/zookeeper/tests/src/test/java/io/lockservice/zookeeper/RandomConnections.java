package io.lockservice.zookeeper;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Draws what clients do beside their requests: they leave, come back, and begin new sessions. */
final class RandomConnections {
    private final SplittableRandom random;
    private final RandomRequests requests;
    private final boolean[] isAway = new boolean[Transcriber.CLIENTS];

    /** Returns the outcome. */
    interface Action {
        String at(Transcriber server) throws IOException;
    }

    record Step(String name, Action action) {}

    RandomConnections(SplittableRandom random, RandomRequests requests) {
        this.random = random;
        this.requests = requests;
    }

    boolean isAway(int client) {
        return isAway[client];
    }

    Step next(int client) {
        return isAway[client] ? away(client) : connected(client);
    }

    private Step connected(int client) {
        int kind = random.nextInt(6);
        isAway[client] = kind < 3;
        return switch (kind) {
            case 0, 1 -> new Step("leaves", server -> server.leave(client));
            case 2 -> {
                int op = List.of(0, 10, 13, 108, -7).get(random.nextInt(5));
                yield new Step("sends the unknown request " + op, server -> server.unknown(client, op));
            }
            case 3 -> comeBack(client);
            default -> new Step("begins a new session", server -> server.renew(client));
        };
    }

    private Step away(int client) {
        return switch (random.nextInt(8)) {
            case 0 -> new Step("has a wrong password", server -> server.wrongPassword(client));
            case 1 -> {
                boolean isNew = random.nextBoolean();
                yield new Step("has seen a later zxid", server -> server.laterZxid(client, isNew));
            }
            case 2 -> {
                int timeoutMs = random.nextInt(-100_000, 900_000);
                yield new Step("asks for the timeout " + timeoutMs, server -> server.negotiate(timeoutMs));
            }
            default -> comeBack(client);
        };
    }

    /** Any paths will do: the server compares their zxids with the client's, and does not know what it has watched. */
    private Step comeBack(int client) {
        isAway[client] = false;
        List<List<String>> watches = List.of(paths(12), paths(4), paths(12), paths(2), paths(2));
        return new Step("reconnects with the watches " + watches, server -> server.reconnect(client, watches));
    }

    private List<String> paths(int bound) {
        return Stream.generate(requests::goodPath)
                .limit(random.nextInt(bound))
                .distinct()
                .toList();
    }
}
