package io.lockservice.spring.boot;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;

/**
 * The properties of the starter. Their descriptions are what editors and {@code docs/reference/starter.md} show.
 *
 * @param enabled whether the starter creates a client, and the beans that need one
 * @param urls addresses of the cell's replicas, such as http://host:7301. Some of them are enough. Default: the variable
 *     LOCKSERVICE_CELL, or else the ports 7301 to 7303 of this machine
 * @param cellId id of the only cell to use. In YAML, put it in quotes. Default: the first cell that serves the client
 * @param failFast whether the application fails to start if the cell does not respond
 * @param startInBackground whether the registrations and watches of the LockService bean keep retrying in the background if the cell does
 *     not
 *     respond when they start
 * @param instanceId name of this instance of the application. It must be unique, and stay the same after a
 *     restart. Default: the host's name, with the port if server.port is set
 * @param authority file with the certificate of the CA that signed the replicas' certificates. Default: the CAs that
 *     the JVM trusts
 * @param certificate file with the client's own certificate
 * @param key file with the key of the client's certificate. Default: the certificate's file, with the extension key
 * @param verifyHostName whether the certificate of a replica must be valid for the host in its address
 * @param bearerToken token with which the client authenticates
 * @param bearerTokenFile file with the token, which is read again when it changes
 * @param directory directory of the jobs, and of the locks of the annotations, ShedLock and Spring Integration.
 *     Default: /ls/local/ and the application's name
 * @param baseDirectory directory against which the LockService bean resolves relative names. Default: none
 * @param client how the client calls the cell
 * @param config the settings that are imported from the cell
 * @param session options of the sessions that own the application's locks and registrations
 * @param shedlock the locks of {@code @SchedulerLock}
 * @param lockRegistry the locks of Spring Integration
 * @param leader the leader elections
 * @param discovery how services are found
 * @param registration how this application is registered
 */
@ConfigurationProperties("lockservice")
record LockServiceProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> urls,
        @Nullable String cellId,
        @DefaultValue("false") boolean failFast,
        @DefaultValue("false") boolean startInBackground,
        @Nullable String instanceId,
        @Nullable Path authority,
        @Nullable Path certificate,
        @Nullable Path key,
        @DefaultValue("true") boolean verifyHostName,
        @Nullable String bearerToken,
        @Nullable Path bearerTokenFile,
        @Nullable String directory,
        @Nullable String baseDirectory,
        @DefaultValue Client client,
        @DefaultValue Config config,
        @DefaultValue Session session,
        @DefaultValue Shedlock shedlock,
        @DefaultValue LockRegistry lockRegistry,
        @DefaultValue Leader leader,
        @DefaultValue Discovery discovery,
        @DefaultValue Registration registration) {

    /**
     * How the client calls the cell.
     *
     * @param operationTimeout the deadline of a call over all attempts. Time to wait for a lock is added to it
     * @param attemptTimeout maximum time that the client waits for one replica before it also sends the request to another replica
     * @param maxBackoff the longest pause between two attempts
     * @param connectTimeout how long opening a connection may take
     * @param maxConnections maximum number of HTTP connections to one replica, without a channel
     * @param maxWaitingCalls maximum number of calls that wait at one replica at the same time, for example for locks. A channel carries at most 896
     * @param driftPercent by how many percent the clock rates of client and cell may differ, 0 to 50
     * @param followLeader whether the client discovers the replicas and connects directly to the leader
     * @param channel whether calls share one WebSocket connection to each replica
     */
    record Client(
            @DefaultValue("10s") Duration operationTimeout,
            @DefaultValue("3s") Duration attemptTimeout,
            @DefaultValue("2s") Duration maxBackoff,
            @DefaultValue("1s") Duration connectTimeout,
            @DefaultValue("16") int maxConnections,
            @DefaultValue("1024") int maxWaitingCalls,
            @DefaultValue("16") int driftPercent,
            @DefaultValue("true") boolean followLeader,
            @DefaultValue("true") boolean channel) {}

    /**
     * The settings that are imported from the cell.
     *
     * @param name name of the application's own settings files, without profile and extension. Default: the application's name
     * @param watch whether a running application applies changes of its settings files
     */
    record Config(
            @Nullable String name, @DefaultValue("true") boolean watch) {}

    /**
     * Options of the sessions.
     *
     * @param lease the session's TTL: how long locks and registrations remain after the application dies
     * @param grace how long the client keeps trying to renew a session after its lease has expired
     * @param metadata keys and values that operators see with the session
     */
    record Session(
            @DefaultValue("12s") Duration lease,
            @DefaultValue("45s") Duration grace,
            @DefaultValue Map<String, String> metadata) {}

    /**
     * The locks of {@code @SchedulerLock}.
     *
     * @param enabled whether ShedLock keeps its locks in the cell
     */
    record Shedlock(@DefaultValue("true") boolean enabled) {}

    /**
     * The locks of Spring Integration.
     *
     * @param enabled whether Spring Integration keeps its locks in the cell
     */
    record LockRegistry(@DefaultValue("true") boolean enabled) {}

    /**
     * The leader elections.
     *
     * @param role a leader role in addition to those in lockservice.leader.roles. The beans for this role can be injected without a
     *     qualifier
     * @param roles the leader roles. The application's instances elect one leader for each role. Default: no election
     */
    record Leader(@Nullable String role, @DefaultValue List<String> roles) {
        /** For conditions, which come before the beans. */
        static Leader of(Environment environment) {
            return Binder.get(environment)
                    .bindOrCreate(
                            "lockservice.leader",
                            Bindable.of(Leader.class),
                            new BlankAsUnsetHandler(BindHandler.DEFAULT, environment));
        }

        /** Each role once. The value {@code false} is no role, as for Spring Boot's own conditions. */
        List<String> all() {
            for (String each : roles) {
                if (!each.matches("(?U)[^\\s,;\"'\\[\\]]+")) {
                    throw new InvalidConfigurationPropertyValueException(
                            "lockservice.leader.roles",
                            each,
                            "Separate the roles with commas. A role has no spaces, semicolons, quotes or brackets.");
                }
            }
            return Stream.concat(Stream.ofNullable(role), roles.stream())
                    .filter(each -> !each.equalsIgnoreCase("false"))
                    .distinct()
                    .toList();
        }
    }

    /**
     * How services are found.
     *
     * @param enabled whether Spring Cloud finds services in the cell
     * @param maxServices maximum number of services that are kept up to date
     * @param timeout how long the first call for a service waits for the cell
     * @param tags tags that an instance of any service must have to be found. Default: none
     * @param serviceTags tags for individual services, by the name of the service. They replace lockservice.discovery.tags, and the value *
     *     selects all instances
     */
    record Discovery(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("256") int maxServices,
            @DefaultValue("5s") Duration timeout,
            @DefaultValue List<String> tags,
            @DefaultValue Map<String, List<String>> serviceTags) {
        /** Returns the tags that an instance of this service must have. */
        List<String> tagsOf(String service) {
            List<String> own = serviceTags.getOrDefault(service, List.of());
            return (own.isEmpty() ? tags : own)
                    .stream().filter(tag -> !tag.equals("*")).toList();
        }
    }

    /**
     * How this application is registered.
     *
     * @param enabled whether the application is registered while its web server runs
     * @param service name of the service. Default: the application's name
     * @param address IP address or host name at which others reach the application. Default: server.address, or else the
     *     first address of this machine that is not a loopback address
     * @param port port at which others reach the application. Default: the one on which its web server listens
     * @param tags tags by which callers can select the instance
     * @param metadata keys and values that callers get with the instance
     * @param weight the instance's share of the requests relative to other instances
     * @param drainTime how long a stopping application keeps serving after it has reported that it is draining
     * @param readiness how the status follows the health group readiness
     */
    record Registration(
            @DefaultValue("true") boolean enabled,
            @Nullable String service,
            @Nullable String address,
            @Nullable Integer port,
            @DefaultValue List<String> tags,
            @DefaultValue Map<String, String> metadata,
            @DefaultValue("1") int weight,
            @DefaultValue("3s") Duration drainTime,
            @DefaultValue Readiness readiness) {}

    /**
     * How the status follows the health group readiness.
     *
     * @param enabled whether the instance is down while the actuator's health group readiness fails
     * @param interval the pause between two runs of the group's indicators
     * @param timeout how long the group's indicators may take together
     */
    record Readiness(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("5s") Duration interval,
            @DefaultValue("5s") Duration timeout) {}
}
