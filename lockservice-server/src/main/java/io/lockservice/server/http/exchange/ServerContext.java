package io.lockservice.server.http.exchange;

import io.lockservice.server.driver.ReplicaView;

/**
 * What all exchanges of one HTTP server share.
 *
 * @param cell the cell's name
 * @param cellId the cell's id
 * @param replicaId this replica's id
 * @param replica this replica
 * @param maxBodyBytes the maximum length of a JSON body
 * @param maxContentBytes the maximum length of a file's content
 * @param answers measures how long the replica takes to answer
 * @param traces the lines in the log about requests with a trace
 * @param waits the requests that wait
 */
public record ServerContext(
        String cell,
        OwnCellId cellId,
        int replicaId,
        ReplicaView replica,
        int maxBodyBytes,
        int maxContentBytes,
        AnswerMetrics answers,
        TraceLog traces,
        InFlightRequests waits) {}
