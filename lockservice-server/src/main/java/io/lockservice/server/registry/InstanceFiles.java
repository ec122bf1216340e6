package io.lockservice.server.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Reply;
import io.lockservice.api.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The files about one instance: its registration and its {@link InstanceMark marks}. Each can exist without the others.
 *
 * @param drain the status that an operator has set, or null
 * @param result what the cell's checks have found, or null
 */
public record InstanceFiles(
        @Nullable Registration registration,
        @Nullable Health drain,
        @Nullable Result result) {
    /** No files. */
    public static final InstanceFiles NONE = new InstanceFiles(null, null, null);

    private static final Health UNCHECKED = new Health(Status.DOWN, "not checked yet");

    /**
     * The file of an instance.
     *
     * @param session its owner, or null
     * @param node {@link Stat#instance}
     * @param generation {@link Stat#contentGeneration}
     */
    public record Registration(
            ServiceInstance instance, @Nullable String session, long node, long generation) {
        public Registration(ServiceInstance instance, Stat file) {
            this(instance, file.owner(), file.instance(), file.contentGeneration());
        }

        /** The registration in {@code node}, or null if it has no valid one. */
        static @Nullable Registration of(Reply.Node node) {
            if (node.content() == null) {
                return null;
            }
            ServiceInstance instance = ServiceInstance.of(node.content());
            return instance == null ? null : new Registration(instance, node.stat());
        }

        /**
         * Identifies what is checked; null if nothing is. A result counts only for the same target. So it survives a registration with
         * other tags, but not one with another address, or one after a deletion. It is a hash, because more callers may be allowed to
         * read the result than the instance.
         */
        public @Nullable String target() {
            HealthCheck check = instance.check();
            return check == null
                    ? null
                    : node + "-"
                            + Integer.toHexString((check.kind() + " " + instance.address() + " "
                                            + check.get(HealthCheck.Amount.PORT) + check.path())
                                    .hashCode());
        }
    }

    /**
     * The result of the checks.
     *
     * @param target see {@link Registration#target}
     */
    public record Result(Health health, String target) {
        /** The content of the mark. */
        public Content toContent() {
            return FileJson.write(json -> {
                health.writeFields(json);
                json.writeStringField("target", target);
            });
        }
    }

    /** The content of the mark that drains an instance. */
    public static Content drainContent(String reason) {
        return FileJson.write(new Health(Status.DRAINING, reason)::writeFields);
    }

    /** The reason in the mark that drains an instance. */
    public static String drainReason(Content content) {
        return Health.of(FileJson.read(content)).reason();
    }

    /** These files with another registration. */
    public InstanceFiles with(@Nullable Registration other) {
        return new InstanceFiles(other, drain, result);
    }

    /** These files with another mark, or without it if {@code content} is null. */
    InstanceFiles with(InstanceMark mark, @Nullable Content content) {
        if (mark == InstanceMark.DRAIN) {
            return new InstanceFiles(
                    registration, content == null ? null : new Health(Status.DRAINING, drainReason(content)), result);
        }
        JsonNode json = content == null ? null : FileJson.read(content);
        return new InstanceFiles(
                registration,
                drain,
                json == null
                        ? null
                        : new Result(Health.of(json), json.path("target").asText()));
    }

    /** The check of the instance, or null if there is no instance with one. */
    public @Nullable HealthCheck check() {
        return registration == null ? null : registration.instance().check();
    }

    /** What the cell checks, or null if there is no instance with a check. */
    public @Nullable String target() {
        return registration == null ? null : registration.target();
    }

    /** The result for the current target, or null if there is none. */
    public @Nullable Health checked() {
        return result != null && result.target().equals(target()) ? result.health() : null;
    }

    /** Whether the checks have work here: an instance to check, or a result to delete. */
    public boolean concernChecks() {
        return result != null || check() != null;
    }

    /** The instance as callers see it, or null if it is not registered. A drain takes precedence, then the program, then the checks. */
    public @Nullable Registered shown(String id) {
        if (registration == null) {
            return null;
        }
        ServiceInstance instance = registration.instance();
        Health health = drain == null ? instance.health() : drain;
        if (health.isUp() && instance.check() != null) {
            Health checked = checked();
            health = checked == null ? UNCHECKED : checked;
        }
        return new Registered(id, registration.session(), instance, health, drain != null);
    }
}
