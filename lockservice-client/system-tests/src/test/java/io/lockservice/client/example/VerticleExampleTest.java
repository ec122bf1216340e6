package io.lockservice.client.example;

import static io.lockservice.process.Waiting.result;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.client.vertx.ElectedVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippet of docs/using/adapters.md on verticles. */
@Timeout(60)
@LockServiceTest(replicas = 1)
class VerticleExampleTest {
    @Test
    void aDispatcherThatRunsOnce(LockServiceClient client) throws Exception {
        try (Printed printed = new Printed()) {
            Vertx vertx = Vertx.vertx();
            Future<ElectedVerticle> dispatcher = ElectedVerticle.deploy(
                    vertx,
                    client,
                    "/ls/local/orders/dispatcher",
                    leadership -> new Dispatcher(leadership),
                    new DeploymentOptions(),
                    ElectionOptions.named("host-a"));
            ElectedVerticle elected = result(dispatcher);
            printed.await("I dispatch, with token ");
            // Vert.x hangs with assertions enabled if it is closed while it deploys a verticle.
            result(elected.undeploy());
            result(vertx.close());
        }
    }

    private static final class Dispatcher extends VerticleBase {
        private final Leadership leadership;

        Dispatcher(Leadership leadership) {
            this.leadership = leadership;
        }

        @Override
        public Future<?> start() {
            System.out.println("I dispatch, with token " + leadership.token());
            return Future.succeededFuture();
        }
    }
}
