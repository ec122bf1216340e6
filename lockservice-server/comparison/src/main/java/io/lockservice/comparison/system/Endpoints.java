package io.lockservice.comparison.system;

import java.io.IOException;
import java.util.List;

/** A system that clients in other languages can use. */
public interface Endpoints {
    /** Returns the URLs of the servers. */
    List<String> urls();

    /** Turns ACLs on, and gives {@link Certificates#APPLICATION} access to its names. The servers must use TLS. */
    void grantAccess() throws IOException, InterruptedException;
}
