package io.lockservice.client.cli.shell;

import io.lockservice.client.calls.ApiCall;
import picocli.CommandLine.Option;

/** The option of commands that the cell writes to its audit log. */
public final class ReasonOption {
    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "the reason for this action, for the cell's audit log")
    private String reason = "";

    /** Returns {@code call} with the reason, if the user gave one. */
    public <T> ApiCall<T> on(ApiCall<T> call) {
        return call.because(reason.strip());
    }
}
