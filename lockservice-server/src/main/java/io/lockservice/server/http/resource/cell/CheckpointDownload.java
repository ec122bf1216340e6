package io.lockservice.server.http.resource.cell;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.driver.CheckpointStorage.Stored;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.request.Numbers;
import io.lockservice.server.security.AuditDescription;
import io.vertx.core.http.HttpMethod;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/cell/checkpoint}: a backup from the state of the replica that gets the request. It includes everything
 * that was acknowledged before the request, unless the request allows stale data or names a revision. The request waits for as
 * long as the replica works on the checkpoint.
 *
 * <p>After 60 s without progress the reply is 503. Until then, a {@code 100 Continue} every 40 s makes proxies keep the connection.
 *
 * <p>Threading: the event loop.
 */
public final class CheckpointDownload {
    /** Maximum number of downloads at the same time. More would only slow each other down. */
    private static final int MAX_AT_ONCE = 2;

    private static final Problem NO_CHECKPOINT = new Problem(
            ProblemCode.OVERLOADED,
            "no checkpoint could be written; the replica's log says why. Ask another one, or try again later");

    private static final Logger LOG = System.getLogger(CheckpointDownload.class.getName());

    private final String cell;
    private int running;

    public CheckpointDownload(String cell) {
        this.cell = cell;
    }

    public void download(Exchange exchange) {
        long maxStaleMs = exchange.query().finishWithMaxStaleMs();
        // This is a header because replicas of earlier releases ignore it, but refuse an unknown query parameter.
        String named = exchange.header(Header.BACKUP_REVISION);
        long enough = named == null
                ? Long.MAX_VALUE
                : Numbers.parse(named, Header.BACKUP_REVISION.field(), 0, Long.MAX_VALUE);
        if (!ReportedBackup.isAskedFor(exchange)) {
            exchange.requireAccept(PlainBackup.TYPE);
        }

        // The revision in the leader's answer includes everything that was acknowledged so far.
        exchange.read(
                new Request.GetCell(),
                maxStaleMs,
                Reply.CellState.class,
                (answer, _) -> begin(exchange, answer, Math.min(enough, answer.revision())));
    }

    private void begin(Exchange exchange, Answer answer, long revision) {
        if (exchange.isOver()) {
            return;
        }
        if (running >= MAX_AT_ONCE) {
            exchange.fail(new Problem(
                    ProblemCode.OVERLOADED,
                    "this replica is sending " + MAX_AT_ONCE + " checkpoints already; ask another replica, or later"));
            return;
        }
        BackupReply reply = ReportedBackup.isAskedFor(exchange)
                ? new ReportedBackup(exchange, answer, revision)
                : new PlainBackup(exchange);
        new Download(exchange, reply).start(revision);
    }

    /** One request, which counts as running from its start until it ends in any way. */
    private final class Download {
        private final Exchange exchange;
        private final BackupReply reply;
        private Runnable stopWaiting = () -> {};
        private boolean ended;

        Download(Exchange exchange, BackupReply reply) {
            this.exchange = exchange;
            this.reply = reply;
        }

        void start(long revision) {
            running++;
            exchange.events().whenGone(this::end);
            stopWaiting = exchange.events().checkpoint(revision, this::send);
        }

        private void send(@Nullable Stored stored) {
            if (ended) {
                return;
            }
            if (stored == null) {
                reply.fail(NO_CHECKPOINT);
                end();
                return;
            }
            String fileName = cell + "-" + stored.slot() + ".checkpoint";
            if (!exchange.method().equals(HttpMethod.HEAD)) {
                exchange.record(new AuditDescription("download-backup", fileName));
            }
            reply.send(stored, fileName).onComplete(sent -> {
                if (sent.failed() && exchange.isOver()) {
                    LOG.log(Level.INFO, "the download of {0} was interrupted: {1}", stored.file(), sent.cause());
                } else if (sent.failed()) {
                    LOG.log(Level.WARNING, "could not send {0} as a backup: {1}", stored.file(), sent.cause());
                    reply.fail(new Problem(
                            ProblemCode.OVERLOADED,
                            "the checkpoint could not be read; the replica's log says why. Ask another one"));
                }
                end();
            });
        }

        private void end() {
            if (!ended) {
                ended = true;
                running--;
                stopWaiting.run();
                reply.close();
            }
        }
    }
}
