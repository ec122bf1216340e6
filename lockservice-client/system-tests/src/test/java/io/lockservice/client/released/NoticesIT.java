package io.lockservice.client.released;

import io.lockservice.process.Notices;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NoticesIT {
    @ParameterizedTest
    @ValueSource(strings = {"../target/lockctl.jar", "../../lockservice-server/target/lockservice-server.jar"})
    void aRunnableJarKeepsThoseOfItsLibraries(String path) throws IOException {
        Notices.assertKeptIn(path);
    }
}
