package io.lockservice.cell.compat;

import io.lockservice.api.Content;
import io.lockservice.api.Problem;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Change;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/**
 * The one way in which a command can depend on a setting. A leader of version 1 checked the size of a content only if the whole request was
 * to write one file. Each replica checked the others against its own configuration.
 *
 * @param maxContentBytes the limit that was configured when version 1 proposed the commands
 */
public record ConfiguredSizes(int maxContentBytes) {
    /** Why the content is too large; null if it is not, or if the command has newer rules. */
    public @Nullable Problem refusal(Content content, Change change) {
        return change.rules() == Feature.FIRST_RULES ? Problem.tooLarge(content, maxContentBytes) : null;
    }

    /** Whether the result of a command can depend on the limit. */
    public static boolean matterTo(Command.Client command) {
        Request request = command.call().request();
        return command.rules() == Feature.FIRST_RULES
                && (request instanceof Request.Transaction
                        || request instanceof Request.Register
                        || (request instanceof Request.OpenHandle open && open.create() != null));
    }
}
