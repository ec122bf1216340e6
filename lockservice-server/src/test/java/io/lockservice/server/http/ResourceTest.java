package io.lockservice.server.http;

import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import io.lockservice.server.ScriptedReplica;
import org.junit.jupiter.api.AfterEach;

/** The base class for tests of one resource: a server with a scripted replica. */
abstract class ResourceTest {
    static final String SESSION = "Lockservice-Session: s1";

    final HttpApiFixture server = new HttpApiFixture();
    final ScriptedReplica replica = server.replica;

    @AfterEach
    void closeServer() {
        server.close();
    }

    static Stat file(String name, int length) {
        return new Stat(name, NodeKind.FILE, false, null, 3, 7, 1, 2, 0, 0xABCL, length, 0, 30, 40, 0, 0, null, null);
    }

    static Stat directory(String name) {
        return new Stat(name, NodeKind.DIRECTORY, true, "s1", 4, 0, 0, 0, 5, -1L, 0, 6, 31, 41, 0, 0, null, null);
    }
}
