package io.lockservice.server.registry;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service, in the order of their names.
 *
 * @param all with any status
 * @param up those that should get traffic
 * @param draining how many are draining
 */
public record Listing(List<Registered> all, List<Registered> up, int draining) {
    static final Listing EMPTY = of(List.of());

    static Listing of(List<Registered> all) {
        List<Registered> up = with(all, Status.UP);
        return new Listing(
                all,
                up.size() == all.size() ? all : up,
                with(all, Status.DRAINING).size());
    }

    private static List<Registered> with(List<Registered> all, Status status) {
        return all.stream().filter(each -> each.health().status() == status).toList();
    }

    /** The instances with this status, or all if it is null. */
    public List<Registered> with(@Nullable Status status) {
        if (status == null) {
            return all;
        }
        return status == Status.UP ? up : with(all, status);
    }

    /** How many instances have this status. */
    public int count(Status status) {
        return switch (status) {
            case UP -> up.size();
            case DRAINING -> draining;
            case DOWN -> all.size() - up.size() - draining;
        };
    }
}
