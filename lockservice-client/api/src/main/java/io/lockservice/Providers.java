package io.lockservice;

import io.lockservice.spi.Provider;
import java.util.Comparator;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** Finds the client implementation on the class path. */
final class Providers {
    private Providers() {}

    /**
     * Returns the client implementation on the class path. If both the shaded and the unshaded client are present, returns the shaded
     * client, which bundles its own libraries and therefore works with any library versions that the application uses.
     */
    static Provider find() {
        return Stream.of(Provider.class.getClassLoader(), Thread.currentThread().getContextClassLoader())
                .flatMap(loader -> ServiceLoader.load(Provider.class, loader).stream())
                .min(Comparator.comparing(each -> !each.type().getName().contains(".shaded.")))
                .orElseThrow(() -> new IllegalStateException("the class path has no client for LockService. Add the"
                        + " dependency io.lockservice:lockservice-client-shaded. If you merge jars, keep their"
                        + " files in META-INF/services"))
                .get();
    }
}
