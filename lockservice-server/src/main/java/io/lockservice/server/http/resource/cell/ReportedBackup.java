package io.lockservice.server.http.resource.cell;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.check.Check;
import io.lockservice.server.driver.CheckpointProgress;
import io.lockservice.server.driver.CheckpointStorage.Stored;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.ProblemJson;
import io.lockservice.server.http.request.Accept;
import io.lockservice.server.http.transport.ReplyStream;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/**
 * A reply that reports the progress in lines of JSON, and then sends the backup. Both are in one reply, because a proxy may
 * give a second request to another replica.
 */
final class ReportedBackup implements BackupReply {
    private static final String TYPE = "application/vnd.lockservice.reported-backup";
    private static final long REPORT_EVERY_MS = 1_000;
    private static final int CHUNK_BYTES = 256 << 10;

    private final ReplyStream out;
    private final Runnable stopReports;
    private @Nullable AsyncFile file;
    private boolean closed;

    /** Begins the reply, for a checkpoint that includes {@code revision}. */
    ReportedBackup(Exchange exchange, Answer answer, long revision) {
        out = exchange.events().stream(answer, TYPE);
        stopReports = exchange.events()
                .every(REPORT_EVERY_MS, () -> report(exchange.events().checkpointProgress(revision)));
    }

    /** Whether the client names this form. One that accepts any type expects the file alone. */
    static boolean isAskedFor(Exchange exchange) {
        String accept = exchange.accept();
        return exchange.method().equals(HttpMethod.GET)
                && accept != null
                && accept.contains(TYPE)
                && Accept.quality(accept, TYPE) > 0;
    }

    private void report(CheckpointProgress progress) {
        if (!out.isFull()) {
            out.write(line(json -> {
                json.writeStringProperty("step", progress.step().label());
                json.writeNumberProperty("percent", progress.percent());
            }));
        }
    }

    private static Buffer line(JsonText.Writing fields) {
        return JsonText.object(fields).appendString("\n");
    }

    @Override
    public Future<Void> send(Stored stored, String fileName) {
        stopReports.run();
        // Once the file is open, it stays readable even if newer checkpoints replace it.
        return Check.present(Vertx.currentContext(), "an event loop")
                .owner()
                .fileSystem()
                .open(
                        stored.file().toAbsolutePath().toString(),
                        new OpenOptions().setWrite(false).setCreate(false))
                .compose(opened -> closed ? opened.close() : send(stored, opened));
    }

    private Future<Void> send(Stored stored, AsyncFile opened) {
        file = opened;
        out.write(line(json -> {
            json.writeStringProperty("step", "sending");
            json.writeNumberProperty("revision", stored.revision());
            json.writeNumberProperty("bytes", stored.lengthBytes());
        }));
        Promise<Void> sent = Promise.promise();
        out.onDrain(() -> {
            if (!closed) {
                opened.resume();
            }
        });
        opened.setReadBufferSize(CHUNK_BYTES)
                .exceptionHandler(sent::tryFail)
                .endHandler(_ -> {
                    out.end(Buffer.buffer());
                    sent.tryComplete();
                })
                .handler(chunk -> {
                    out.write(chunk);
                    if (!closed && out.isFull()) {
                        opened.pause();
                    }
                });
        return sent.future();
    }

    @Override
    public void fail(Problem problem) {
        // After the last line, a problem would count as a part of the file. The client sees that bytes are missing.
        out.end(file == null ? line(json -> ProblemJson.fields(json, problem)) : Buffer.buffer());
    }

    @Override
    public void close() {
        closed = true;
        stopReports.run();
        if (file != null) {
            file.handler(null).close();
        }
    }
}
