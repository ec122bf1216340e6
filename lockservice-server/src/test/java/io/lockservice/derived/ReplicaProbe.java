package io.lockservice.derived;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/** Asks one replica on this machine. A test of the checker can override what it hears. */
public class ReplicaProbe {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String url;
    private final int dnsPort;
    private final @Nullable String token;

    /** The caller may not read this, or the reply would be too large. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** The replica cannot answer now. */
    static final class Unanswered extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unanswered(String why) {
            super(why);
        }
    }

    /** {@code dnsPort} is -1 if there is none. Without a {@code token} the caller is anonymous. */
    public ReplicaProbe(String url, int dnsPort, @Nullable String token) {
        this.url = url;
        this.dnsPort = dnsPort;
        this.token = token;
    }

    /** Whether the replica runs, has a leader and has caught up. */
    public boolean isReady() {
        try {
            return get("/health/ready") != null;
        } catch (Unanswered | Refused no) {
            return false;
        }
    }

    /** DNS shows what anonymous callers may read, so only they can compare it. */
    boolean hasDns() {
        return dnsPort > 0 && token == null;
    }

    /** The body of the reply, or null if there is no such node. */
    protected @Nullable String get(String target) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + target)).timeout(TIMEOUT);
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            HttpResponse<String> reply = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return switch (reply.statusCode()) {
                case 200 -> reply.body();
                case 404 -> null;
                case 401, 403, 413 -> throw new Refused();
                default -> throw new Unanswered(target + ": " + reply.body());
            };
        } catch (IOException failed) {
            throw new Unanswered(target + ": " + failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    /** A stale read, which needs no leader. The result is a missing node if there is no such node. */
    JsonNode json(String target) {
        String body = get(target + (target.contains("?") ? "&" : "?") + "consistency=stale");
        return body == null ? JSON.missingNode() : parse(body);
    }

    static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException notJson) {
            return JSON.missingNode();
        }
    }

    /** The entries of the list {@code field} in all pages. */
    List<JsonNode> pages(String target, String field) {
        List<JsonNode> all = new ArrayList<>();
        String after = "";
        do {
            JsonNode page = json(target + "&limit=1000" + (after.isEmpty() ? "" : "&after=" + after));
            page.path(field).forEach(all::add);
            after = page.path("next").asText("");
        } while (!after.isEmpty());
        return all;
    }

    /** The data of the DNS records of one type, as in a zone file. */
    @SuppressWarnings("BanJNDI") // The provider for DNS returns only text, and it asks only a replica of the test.
    protected List<String> records(String name, String type) {
        Properties settings = new Properties();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + dnsPort);
        try {
            DirContext dns = new InitialDirContext(settings);
            try {
                Attribute found = dns.getAttributes(name, new String[] {type}).get(type);
                return found == null
                        ? List.of()
                        : Collections.list(found.getAll()).stream()
                                .map(String::valueOf)
                                .toList();
            } finally {
                dns.close();
            }
        } catch (NameNotFoundException none) {
            return List.of();
        } catch (NamingException failed) {
            throw new Unanswered("DNS for " + name + ": " + failed);
        }
    }

    @Override
    public String toString() {
        return url;
    }
}
