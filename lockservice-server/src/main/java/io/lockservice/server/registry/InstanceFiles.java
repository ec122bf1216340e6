package io.lockservice.server.registry;

import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Reply;
import io.lockservice.api.Stat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The files about one instance: its registration and its {@link InstanceMark marks}. Each can exist without the others.
 *
 * @param result what the cell's checks have found, or null
 */
public record InstanceFiles(
        @Nullable Registration registration,
        @Nullable Drain drain,
        @Nullable Result result,
        @Nullable CheckHeaders headers) {
    /** No files. */
    public static final InstanceFiles NONE = new InstanceFiles(null, null, null, null);

    private static final Health UNCHECKED = new Health(Status.DOWN, "not checked yet");

    /**
     * The file of an instance.
     *
     * @param session its owner, or null
     * @param node {@link Stat#instance}
     * @param generation {@link Stat#contentGeneration}
     * @param creator the principal that has registered it, as a {@code SessionOwner}; empty if that was anonymous
     * @param createdMs {@link Stat#createdAt}
     * @param sinceMs since when the program has reported its status, in milliseconds since 1970; 0 if unknown
     * @param readAcl the name of its ACL for reading; null for none
     */
    public record Registration(
            ServiceInstance instance,
            @Nullable String session,
            long node,
            long generation,
            String creator,
            long createdMs,
            long sinceMs,
            @Nullable String readAcl) {
        /** A registration without a known creator and without times. */
        public Registration(ServiceInstance instance, @Nullable String session, long node, long generation) {
            this(instance, session, node, generation, "", 0, 0, null);
        }

        /** Returns a copy whose instance has other tags. */
        Registration withTags(List<String> tags) {
            return new Registration(
                    instance.withTags(tags), session, node, generation, creator, createdMs, sinceMs, readAcl);
        }

        /** The registration in a file, or null if it has no valid one. */
        static @Nullable Registration of(Stat file, Content content, String creator, @Nullable String readAcl) {
            JsonNode json = FileJson.read(content);
            ServiceInstance instance = ServiceInstance.of(json);
            return instance == null
                    ? null
                    : new Registration(
                            instance,
                            file.owner(),
                            file.instance(),
                            file.contentGeneration(),
                            creator,
                            file.createdAt(),
                            since(json, file),
                            readAcl);
        }

        /**
         * Identifies what is checked; null if nothing is. A result counts only for the same target. So it survives a registration with
         * other tags, but not one with another address, or one after a deletion. It is a hash, because more callers may be allowed to
         * read the result than the instance.
         */
        public @Nullable String target() {
            return instance.check() == null
                    ? null
                    : node + "-" + Integer.toHexString(instance.checkTarget().hashCode());
        }
    }

    /** A status has begun with the last write of its file, unless that write has kept an earlier time. */
    private static long since(JsonNode json, Stat file) {
        long kept = FileJson.number(json.path(Health.SINCE), 0);
        return kept > 0 && kept < file.modifiedAt() ? kept : file.modifiedAt();
    }

    /**
     * The result of the checks.
     *
     * @param target see {@link Registration#target}
     * @param sinceMs when the status began, in milliseconds since 1970. Write 0 for a status that begins with this write
     * @param skipped why no replica can run the check now, so that the status may be out of date. Null while it runs
     * @param node the {@link Stat#instance} of the mark; 0 if it is not stored
     * @param downMs how long the instance had counted as down at this write, so that a restart does not delay its removal
     */
    public record Result(
            Health health,
            String target,
            long sinceMs,
            @Nullable String skipped,
            long node,
            long downMs) {
        /** A result without a time towards the removal. */
        public Result(Health health, String target, long sinceMs, @Nullable String skipped, long node) {
            this(health, target, sinceMs, skipped, node, 0);
        }

        /** A restore gives all nodes one new instance number, so the mark's own number then stands for the one in its target. */
        private boolean isFor(@Nullable String current) {
            return target.equals(current)
                    || (node + target.substring(Math.max(0, target.indexOf('-')))).equals(current);
        }

        private static Result of(Stat file, Content content) {
            JsonNode json = FileJson.read(content);
            return new Result(
                    Health.of(json),
                    FileJson.text(json.path("target")),
                    since(json, file),
                    json.path("skipped").stringValueOpt().orElse(null),
                    file.instance(),
                    Math.max(0, FileJson.number(json.path("downMs"), 0)));
        }

        /** The content of the mark. */
        public Content toContent() {
            return FileJson.write(json -> {
                health.writeFields(json, sinceMs);
                json.writeStringProperty("target", target);
                if (skipped != null) {
                    json.writeStringProperty("skipped", skipped);
                }
                if (downMs > 0) {
                    json.writeNumberProperty("downMs", downMs);
                }
            });
        }
    }

    /** These files with another registration. */
    public InstanceFiles with(@Nullable Registration other) {
        return new InstanceFiles(other, drain, result, headers);
    }

    /** These files with another mark, or without it if {@code file} is null. */
    InstanceFiles with(InstanceMark mark, Reply.@Nullable Node file) {
        Content content = file == null ? null : file.content();
        return switch (mark) {
            case DRAIN ->
                new InstanceFiles(
                        registration,
                        file == null || content == null
                                ? null
                                : Drain.of(
                                        content,
                                        file.stat().createdAt(),
                                        file.stat().modifiedBy()),
                        result,
                        headers);
            case CHECK ->
                new InstanceFiles(
                        registration,
                        drain,
                        file == null || content == null ? null : Result.of(file.stat(), content),
                        headers);
            case HEADERS ->
                new InstanceFiles(registration, drain, result, content == null ? null : CheckHeaders.of(content));
        };
    }

    /** The check of the instance, or null if there is no instance with one. */
    public @Nullable HealthCheck check() {
        return registration == null ? null : registration.instance().check();
    }

    /** The headers that the check sends. Null if it names some, but their mark is missing or was written for another target. */
    public @Nullable Map<String, String> checkHeaders() {
        HealthCheck check = check();
        if (registration == null || check == null || check.headerNames().isEmpty()) {
            return Map.of();
        }
        return headers != null
                        && headers.target().equals(registration.instance().checkTarget())
                ? headers.values()
                : null;
    }

    /** Whether there are headers that no check uses. A registration writes both at once, so delete them only if it is still as here. */
    public boolean hasOrphanedHeaders() {
        HealthCheck check = check();
        return headers != null && (check == null || check.headerNames().isEmpty());
    }

    /** What the cell checks, or null if there is no instance with a check. */
    public @Nullable String target() {
        return registration == null ? null : registration.target();
    }

    /** The result for the current target, or null if there is none. */
    public @Nullable Result currentResult() {
        return result != null && result.isFor(target()) ? result : null;
    }

    /** The status in the {@link #currentResult}, or null if no attempt has decided one. */
    public @Nullable Health checked() {
        Result current = currentResult();
        return current == null || current.health().equals(UNCHECKED) ? null : current.health();
    }

    /** What the check says, also before its first result. Null if there is no instance with a check. */
    public @Nullable Result checkVerdict() {
        String target = target();
        if (registration == null || target == null) {
            return null;
        }
        Result current = currentResult();
        return current == null ? new Result(UNCHECKED, target, registration.createdMs(), null, 0) : current;
    }

    /** Whether no replica can run the check of the instance now. */
    boolean isUnchecked() {
        return result != null && result.skipped() != null && currentResult() != null;
    }

    /** Whether the checks have work here: an instance to check, or a mark to delete. */
    public boolean concernChecks() {
        return result != null || headers != null || check() != null;
    }

    /** The instance as callers see it, or null if it is not registered. A drain takes precedence, then the program, then the checks. */
    public @Nullable Registered shown(String id) {
        return registration == null ? null : new Registered(id, registration, drain, checkVerdict());
    }
}
