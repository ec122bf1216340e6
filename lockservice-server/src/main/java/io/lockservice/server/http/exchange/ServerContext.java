package io.lockservice.server.http.exchange;

import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.security.Audit;
import io.lockservice.server.security.Identity;
import io.lockservice.server.security.ReplicaQuotas;
import java.util.function.Predicate;

/**
 * What all exchanges of one HTTP server share.
 *
 * @param cell the cell's name
 * @param replicaId this replica's id
 * @param replica this replica
 * @param maxBodyBytes the maximum length of a JSON body
 * @param maxContentBytes the maximum length of a file's content
 * @param quotas what clients may use of this replica
 * @param answers measures how long the replica takes to answer
 * @param audit records what matters to operators
 * @param traces the lines in the log about requests with a trace
 * @param accepted whether the proof of an identity still counts
 * @param waits the requests that wait
 */
public record ServerContext(
        String cell,
        int replicaId,
        ReplicaCalls replica,
        int maxBodyBytes,
        int maxContentBytes,
        ReplicaQuotas quotas,
        AnswerMetrics answers,
        Audit audit,
        TraceLog traces,
        Predicate<Identity> accepted,
        Waits waits) {}
