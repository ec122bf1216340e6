package io.lockservice.server.registry;

import io.lockservice.api.Content;
import io.lockservice.cell.acl.TeamRights;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The content of an {@code InstanceMark.DRAIN}, with its time and author.
 *
 * @param isOfOperator whether only operators may undo it
 * @param address where the instance was, so that a machine's drains can be found while its instances are gone. Empty if unknown
 * @param teamReason the reason of the team's drain that this one of an operator has replaced, or null. That drain comes back with the undo
 * @param sinceMs when it began, in milliseconds since 1970; 0 if unknown
 * @param by the principal that wrote it last; null if unknown
 */
public record Drain(
        String reason,
        boolean isOfOperator,
        String address,
        @Nullable String teamReason,
        long sinceMs,
        @Nullable String by) {
    /** A drain that is about to be written. */
    public Drain(String reason, boolean isOfOperator, String address) {
        this(reason, isOfOperator, address, null, 0, null);
    }

    /** The drain in a mark, whatever that contains. */
    public static Drain of(Content content, long sinceMs, @Nullable String by) {
        JsonNode json = FileJson.read(content);
        return new Drain(
                Health.of(json).reason(),
                !TeamRights.isTeamDrain(content),
                FileJson.textOrEmpty(json.path("address")),
                json.path("teamReason").stringValueOpt().orElse(null),
                sinceMs,
                by);
    }

    /** This drain, written over {@code earlier}. So the maintenance of a machine does not put an instance back that its team has taken out. */
    public Drain replacing(@Nullable Drain earlier) {
        String kept = earlier == null || !isOfOperator
                ? null
                : earlier.isOfOperator ? earlier.teamReason : Health.shortened(earlier.reason);
        return new Drain(reason, isOfOperator, address, kept, sinceMs, by);
    }

    /** What is left once this drain is undone, or null for nothing. */
    public @Nullable Drain undone() {
        return isOfOperator && teamReason != null ? new Drain(teamReason, false, address) : null;
    }

    /** The status that it gives its instance. */
    public Health health() {
        return new Health(Status.DRAINING, reason);
    }

    /** The content of the mark. */
    public Content toContent() {
        return FileJson.write(json -> {
            if (!isOfOperator) {
                json.writeBooleanProperty(TeamRights.TEAM_FIELD, true);
            }
            health().writeFields(json);
            if (!address.isEmpty()) {
                json.writeStringProperty("address", address);
            }
            if (teamReason != null) {
                json.writeStringProperty("teamReason", teamReason);
            }
        });
    }
}
