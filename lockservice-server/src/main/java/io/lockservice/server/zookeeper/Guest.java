package io.lockservice.server.zookeeper;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.share.Tenant;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A client as the cell's security sees it. The same identities, quotas and audit log apply as on the HTTP port. */
public interface Guest {
    /** Finds out who a client is. */
    interface Door {
        /**
         * Throws {@link ProblemException} if the client may not come in.
         *
         * @param tls null for a connection without TLS
         * @param address the client's host and port
         */
        Guest admit(@Nullable SSLSession tls, String address);
    }

    /** See {@link ClientCall#principal}. */
    String principal();

    /** Whose share of the replica the client takes. */
    Tenant tenant();

    /** Whether its proof still counts. */
    boolean isProven();

    /** Counts requests. Returns false, and counts none, if the client has to wait because of its rate. */
    boolean count(int requests);

    /** Counts a client that has watches, until the returned action runs. Throws {@link ProblemException} if there are too many. */
    Runnable watch();

    /** Announces a call to the audit log. The result takes its reply, or null if the client has left. */
    Consumer<@Nullable Reply> announce(ClientCall call);

    /** Records that the cell has refused a request. */
    void refused(Problem problem, String target);

    /** The connection has ended. */
    void leave();
}
