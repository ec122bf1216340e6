package io.lockservice.server.registry;

import io.lockservice.server.registry.InstanceFiles.Registration;
import io.lockservice.server.registry.InstanceFiles.Result;
import io.lockservice.text.HostAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.SerializedString;

/** A registered instance of a service, as callers see it. Immutable. */
public final class Registered {
    private final String id;
    private final Registration registration;
    private final @Nullable Drain drain;
    private final @Nullable Result check;
    private final Health health;

    /** Built on first use and shared by all responses. A race between threads only builds it twice. */
    private @Nullable SerializableString json;

    private @Nullable Boolean isAddressValid;

    /** An instance whose status is the one that its program reports. */
    public Registered(String id, @Nullable String session, ServiceInstance instance) {
        this(id, new Registration(instance, session, 0, 0), null, null);
    }

    Registered(String id, Registration registration, @Nullable Drain drain, @Nullable Result check) {
        this.id = id;
        this.registration = registration;
        this.drain = drain;
        this.check = check;
        Health own = drain == null ? registration.instance().health() : drain.health();
        this.health = own.isUp() && check != null ? check.health() : own;
    }

    /** Returns a copy with other tags. */
    Registered withTags(List<String> tags) {
        return new Registered(id, registration.withTags(tags), drain, check);
    }

    /** Unique within its service. */
    public String id() {
        return id;
    }

    /** The session that owns the file, or null if no session does. The instance is removed when the session ends. */
    public @Nullable String session() {
        return registration.session();
    }

    /** Its address and other properties. */
    public ServiceInstance instance() {
        return registration.instance();
    }

    /** Its status, with drains and checks taken into account. */
    public Health health() {
        return health;
    }

    /** Its drain, or null. */
    public @Nullable Drain drain() {
        return drain;
    }

    /** What its check says, or null if the cell does not check it. */
    public @Nullable Result check() {
        return check;
    }

    @Nullable
    String readAcl() {
        return registration.readAcl();
    }

    /** See {@link Registration#sinceMs}. */
    public long reportedSinceMs() {
        return registration.sinceMs();
    }

    /** Whether its address is an IP address or a host name. */
    public boolean hasValidAddress() {
        if (isAddressValid == null) {
            isAddressValid = HostAddress.problem(instance().address()) == null;
        }
        return isAddressValid;
    }

    /** The instance as a JSON object. */
    public SerializableString json() {
        SerializableString text = json;
        if (text == null) {
            text = new SerializedString(
                    new String(FileJson.write(this::writeFields).bytes(), StandardCharsets.UTF_8));
            json = text;
        }
        return text;
    }

    /** Writes the fields of {@link #json} into the current object. */
    public void writeFields(JsonGenerator generator) {
        generator.writeStringProperty("id", id);
        instance().writeFields(generator);
        generator.writeStringProperty("session", session());
        health.writeFields(generator);
        if (drain != null) {
            generator.writeBooleanProperty("drained", true);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Registered that
                && id.equals(that.id)
                && Objects.equals(session(), that.session())
                && instance().equals(that.instance())
                && Objects.equals(drain, that.drain)
                && Objects.equals(check, that.check);
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, session(), instance(), health);
    }

    @Override
    public String toString() {
        return id + " of " + session() + ": " + instance() + ", " + health;
    }
}
