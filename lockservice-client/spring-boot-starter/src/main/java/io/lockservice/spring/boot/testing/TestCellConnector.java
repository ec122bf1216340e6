package io.lockservice.spring.boot.testing;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import java.util.function.UnaryOperator;

/** Replaces the cell that the properties name, and the credentials for it. */
public interface TestCellConnector {
    LockServiceClient connect(UnaryOperator<ClientOptions> configure);
}
