package io.lockservice.client.cli.lock;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.internal.election.Advertisement;
import io.lockservice.spi.Options;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code lockctl elect} that give a registered instance a tag while the candidate is the leader. */
final class AdvertiseOptions {
    private static final String SELF = "self";

    @Option(
            names = "--advertise",
            paramLabel = "SERVICE/INSTANCE",
            description =
                    "gives this instance a tag while lockctl is the leader; `self` is the instance of an enclosing"
                            + " `lockctl register`")
    private @Nullable String instance;

    @Option(names = "--tag", paramLabel = "TAG", description = "the tag for --advertise; default: leader")
    private @Nullable String tag;

    /** Returns null without {@code --advertise}. Throws a usage error if the options are invalid. */
    @Nullable
    Advertisement advertisement(Console console) {
        if (instance == null) {
            if (tag != null) {
                throw CommandFailure.usage("--tag needs --advertise SERVICE/INSTANCE");
            }
            return null;
        }
        String name = instance.equals(SELF) ? console.variable(Shell.INSTANCE_VARIABLE) : instance;
        if (name == null) {
            throw CommandFailure.usage(
                    "--advertise self works only in the command of `lockctl register`; write SERVICE/INSTANCE instead");
        }
        int slash = name.indexOf('/');
        if (slash < 0) {
            throw CommandFailure.usage("--advertise needs SERVICE/INSTANCE, such as web/web-1; this is '" + name + "'");
        }
        try {
            return new Advertisement(
                    name.substring(0, slash),
                    name.substring(slash + 1),
                    Objects.requireNonNullElse(tag, Options.Advertise.DEFAULT_TAG));
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.usage(String.valueOf(invalid.getMessage()));
        }
    }
}
