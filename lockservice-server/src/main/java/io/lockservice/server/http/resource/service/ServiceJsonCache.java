package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Registered;
import io.lockservice.settings.MemoryBudget;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The JSON of the services that were asked for last, each until it changes. A reply then costs no more than a copy of its bytes.
 * Threading: one event loop.
 */
final class ServiceJsonCache {
    private static final long MAX_BYTES = new MemoryBudget(Runtime.getRuntime().maxMemory()).encodedServicesBytes();

    /** The objects of an entry and its name. They are most of what an empty service takes. */
    private static final int ENTRY_BYTES = 200;

    private final Map<Name, Encoded> recent = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** A service without its revision, which changes more often. */
    private static final class Encoded {
        /** The list that was encoded. */
        final List<Registered> instances;

        /** The object without the brace at its end. */
        final byte[] json;

        Encoded(List<Registered> instances, byte[] json) {
            this.instances = instances;
            this.json = json;
        }

        long heapBytes() {
            return ENTRY_BYTES + (long) json.length;
        }
    }

    /** The service as {@link ServiceJson#service} writes it. Encodes it only if {@code instances} is a new list. */
    @SuppressWarnings("ReferenceEquality") // Reuses the JSON of the same list object.
    Buffer service(Name name, List<Registered> instances, long revision) {
        Encoded known = recent.get(name);
        if (known == null || known.instances != instances) {
            known = encode(name, instances);
            remember(name, known);
        }
        byte[] end = (",\"revision\":" + revision + "}").getBytes(StandardCharsets.US_ASCII);
        return BufferInternal.buffer(Unpooled.wrappedBuffer(known.json, end));
    }

    private static Encoded encode(Name name, List<Registered> instances) {
        ServiceJson.checkSize(instances);
        Buffer object = JsonText.object(json -> ServiceJson.withoutRevision(json, name, instances, ServiceFilter.UP));
        return new Encoded(instances, object.getBytes(0, object.length() - 1));
    }

    private void remember(Name name, Encoded encoded) {
        Encoded former = recent.put(name, encoded);
        bytes += encoded.heapBytes() - (former == null ? 0 : former.heapBytes());
        for (Iterator<Encoded> oldest = recent.values().iterator(); bytes > MAX_BYTES; oldest.remove()) {
            bytes -= oldest.next().heapBytes();
        }
    }
}
