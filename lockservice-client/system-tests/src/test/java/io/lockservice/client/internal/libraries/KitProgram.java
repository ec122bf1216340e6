package io.lockservice.client.internal.libraries;

import io.lockservice.client.testkit.LockServiceCell;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/** An application's test. Returns whether its cell works: with TLS, or else with its metrics. */
public final class KitProgram implements Callable<Boolean> {
    private final boolean isSecured;

    public KitProgram(boolean isSecured) {
        this.isSecured = isSecured;
    }

    @Override
    public Boolean call() throws Exception {
        try (LockServiceCell cell =
                LockServiceCell.builder().replicas(1).secured(isSecured).start()) {
            boolean isSafe = cell.session("worker").isSafe();
            if (isSecured) {
                return isSafe;
            }
            try (InputStream metrics =
                    URI.create(cell.urls()[0] + "/metrics").toURL().openStream()) {
                return isSafe && new String(metrics.readAllBytes(), StandardCharsets.UTF_8).contains("lockservice_");
            }
        }
    }
}
