package io.lockservice.server.registry;

import io.lockservice.api.Content;
import io.lockservice.api.LeaderMarks;
import io.lockservice.api.Name;
import io.lockservice.api.Sequencer;
import io.lockservice.check.Check;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The content of a {@linkplain LeaderMarks leader mark}: the instance with this id has the tag while the sequencer is valid. After that, the
 * mark has no effect.
 */
public record LeaderMark(String tag, String id, Sequencer sequencer) {
    /** Returns the mark in a file, or null if the file has other content. */
    static @Nullable LeaderMark of(Name file, Content content) {
        JsonNode json = FileJson.read(content);
        String tag = FileJson.text(json.path("tag"));
        String id = FileJson.text(json.path("instance"));
        // Clients can write anything into the file, and the view keeps these texts in memory.
        if (tag.codePointCount(0, tag.length()) > ServiceInstance.MAX_TAG_CHARS
                || id.length() > Name.MAX_COMPONENT_BYTES
                || !file.hasLeaf(DnsLabel.of(tag))) {
            return null;
        }
        return Sequencer.parse(FileJson.text(json.path("sequencer")))
                .map(sequencer -> new LeaderMark(tag, id, sequencer))
                .orElse(null);
    }

    /** Returns the service that the mark in {@code file} belongs to. */
    static Name serviceOf(Name file) {
        return Registrations.service(Check.present(file.parent(), "a mark is in a directory"));
    }

    /** Returns the mark's file. It is named after the tag's DNS label, so that each DNS name also has at most one leader. */
    public Name fileIn(Name service) {
        return LeaderMarks.directoryOf(service).child(DnsLabel.of(tag));
    }

    /** Returns the name of the lock. */
    public Name lock() {
        return new Name(sequencer.name());
    }

    /** Returns whether {@code other} is this mark's tag. As in DNS, case does not matter. */
    boolean reserves(String other) {
        return tag.equalsIgnoreCase(other);
    }

    /** Returns whether this mark decides about a tag of the instance. */
    boolean concerns(String otherId, ServiceInstance registered) {
        return id.equals(otherId) || registered.tags().stream().anyMatch(this::reserves);
    }

    /** Returns the content of the mark's file. */
    public Content toContent() {
        return FileJson.write(json -> {
            json.writeStringProperty("tag", tag);
            json.writeStringProperty("instance", id);
            json.writeStringProperty("sequencer", sequencer.toString());
        });
    }
}
