/**
 * Configures the client and its adapters for Spring Boot, as {@code docs/using/spring-boot.md} describes.
 *
 * <p>Each optional library has its own auto-configuration class. Only that class, and the classes that it creates, may use the library.
 *
 * <p><b>Properties.</b> An empty value counts as not set. If you define your own client bean, neither the properties nor the customizers
 * apply to it. The same holds for your own {@code LockService} bean, whose connection the starter shares.
 *
 * <p>A property that has no effect normally causes only a warning. The exception is {@code lockservice.leader.roles}, which lists
 * the roles to elect leaders for. Startup fails if these elections cannot run because:
 *
 * <ul>
 *   <li>Spring Integration is missing;
 *   <li>there are several client beans, and none is primary; or
 *   <li>the property's name is misspelled.
 * </ul>
 *
 * <p><b>Registration.</b>
 *
 * <ul>
 *   <li>You can select the registered address with {@code spring.cloud.inetutils}. If the web server has TLS, other instances call it with
 *       {@code https}.
 *   <li>The starter queries the {@code readiness} health group in-process, which requires Actuator's {@code health} endpoint. The instance
 *       is down if the group's status maps to an HTTP status outside 200 to 299, if an indicator throws, or if the group times out. A
 *       hanging indicator is interrupted.
 *   <li>The reason that is published for a down instance never includes an indicator's details.
 *   <li>Setting {@code DOWN} at Actuator's {@code serviceregistry} endpoint marks the instance as down. Setting {@code UP} makes its status
 *       follow readiness again. The endpoint does not show a {@code lockctl drain}.
 *   <li>A stopping application reports that it is draining, and waits up to 3 s for the cell to confirm. It then keeps serving for
 *       {@code lockservice.registration.drain-time}, unless the instance was never up.
 *   <li>The starter lowers the default of {@code spring.cloud.loadbalancer.cache.ttl} to 1 s.
 *   <li>The load balancer follows the weights of the instances, unless the application sets
 *       {@code spring.cloud.loadbalancer.configurations}, or defines its own load balancer or instance list for the service.
 * </ul>
 *
 * <p><b>Elections.</b> {@link io.lockservice.Leads} describes a leader that is a bean. The rest is about {@code lockservice.leader.roles}.
 * Each role has its own election, whose lock is {@code locks/ROLE} in the application's directory. If you define your
 * own {@code LockServiceLockRegistry}, the lock comes from that registry instead. Each role has the beans {@code Context} and
 * {@code LockRegistryLeaderInitiator}, with the role as their qualifier. If you define an initiator for a role, it replaces the starter's
 * initiator for that role only.
 *
 * <ul>
 *   <li>A candidate keeps the JVM running until the context is closed, and keeps trying if the cell refuses it.
 *   <li>A child context runs no election for a role if its parent already runs one.
 * </ul>
 *
 * <p><b>Election listeners.</b> Each role has its own non-daemon thread, which calls the listeners in order.
 *
 * <ul>
 *   <li>On that thread, calling {@code stop()} on any role's initiator returns at once.
 *   <li>The executor and error handler of your event multicaster are not used.
 *   <li>If you set a publisher with {@code setLeaderEventPublisher}, your publisher calls the listeners.
 *   <li>If a listener throws, the others are still called, and the lock is released. If the event was {@code OnGrantedEvent}, the instance
 *       rejoins the election after a pause.
 *   <li>If a listener of {@code OnGrantedEvent} blocks to do the leader's work, it holds up the later listeners and the role's Spring
 *       Integration endpoints. When the leadership ends, the blocking listener is interrupted. The later listeners then get
 *       {@code OnRevokedEvent} without ever having received {@code OnGrantedEvent}.
 * </ul>
 *
 * <p><b>Spring Integration endpoints.</b> An endpoint that has a role runs only on that role's leader.
 *
 * <ul>
 *   <li>An endpoint that exists when the context starts ignores {@code autoStartup}.
 *   <li>An endpoint that is created later needs {@code autoStartup(false)}, and starts at the next {@code OnGrantedEvent}.
 *   <li>A poller polls only on the leader, even if you start it yourself.
 *   <li>If an endpoint fails to start, the leader steps down.
 *   <li>Before handing over, the leader waits for messages that are still being handled. It logs a warning after
 *       {@code spring.lifecycle.timeout-per-shutdown-phase}.
 * </ul>
 *
 * <p><b>Stopping.</b> The instance first leaves the elections in which it does not lead. Closing the election and the client can take
 * a lease and the client's timeout.
 *
 * <ul>
 *   <li>The starter waits for scheduled and asynchronous methods, and for the tasks of beans that are an {@code ExecutorService} or one of
 *       Spring's executors or schedulers. If such a bean needs a {@code TaskDecorator}, set it when you create the bean: setting it later
 *       hides the bean's tasks from the starter.
 *   <li>If a task runs in a loop, end it at {@code ContextClosedEvent}.
 *   <li>A task that stops the application should do so from a new thread. Otherwise the shutdown waits for the very task that started it.
 *   <li>A listener may close the context. It may also call {@code System.exit}, provided that Spring Boot's shutdown hook is enabled.
 *   <li>If a daemon thread closes the context, the JVM stays alive until the context is closed, and for up to 1 s more. This gives the
 *       thread time to call {@code System.exit} with your exit status.
 * </ul>
 *
 * <p><b>Reading settings.</b> The starter reads the cell's settings right after Spring Boot has read its own files, so environment
 * post-processors and the logging system see them.
 *
 * <p>The read is postponed if a post-processor provides or decrypts the cell's address or the token. Post-processors then do not see the
 * cell's settings until the first change. To keep a token out of your configuration files without this drawback, use
 * {@code lockservice.bearer-token-file}.
 *
 * <ul>
 *   <li>The cell's files have the same precedence as a local import in the same place: a later import overrides all of them except the
 *       profile-specific ones.
 *   <li>If the import is set in a system property or an environment variable, the cell overrides all local files.
 *   <li>All files, including {@code .properties} files, must be UTF-8, with any line endings, and with or without a byte order
 *       mark. The starter refuses other encodings, tabs that indent YAML, and invisible characters in or after keys.
 * </ul>
 *
 * <p><b>Changing settings.</b> A write to a settings file never waits for the applications, so they may skip intermediate versions. Nothing
 * is refreshed if no value has changed. One {@code RefreshScopeRefreshedEvent} follows each change, when all beans have the new values. The
 * source of an {@code EnvironmentChangeEvent} is not the context.
 *
 * <ul>
 *   <li>Spring Cloud Context 5.0.4 resets a properties object before it calls the setters. Version 4.3.0 does not, so a property keeps its
 *       value after you delete its key.
 *   <li>If you delete a log level's key that was added after startup, the logger returns to its previous level.
 *   <li>If you delete a log level's key that was present at startup, the logger inherits its parent's level. The root logger returns to
 *       {@code INFO}.
 *   <li>Local files and other imports are not read again.
 *   <li>For each change, the environment post-processors run twice on a copy of the environment: once with the cell's old files, and once
 *       with the new ones. If they add property sources or replace the cell's sources, the starter applies the result.
 *   <li>A value that a post-processor generates, such as a random id, survives a change. The starter treats a value as generated if the run
 *       with the old files does not reproduce it.
 * </ul>
 *
 * <p><b>Refused changes.</b> The starter validates a change by binding it to a temporary instance of the properties class. It refuses the
 * change if:
 *
 * <ul>
 *   <li>this validation fails;
 *   <li>a file named in the import was deleted;
 *   <li>a post-processor or a decryption fails;
 *   <li>a log level does not exist; or
 *   <li>a {@code Value} annotation cannot be resolved.
 * </ul>
 *
 * <p>Validation first checks the types of all values, which calls only the setters of list and map elements. If that check passes, the
 * temporary instance's own setters run too.
 *
 * <p>Even a refused change can therefore have side effects: a setter may write to a static field, and a post-processor may set a system
 * property or modify an existing property source. To undo these effects, the starter runs the setters and post-processors again with the
 * old values, if there were any.
 *
 * <p>If applying a change fails and the rollback fails too, the change stays in effect.
 *
 * <p><b>Tests.</b> In a test annotated with {@code LockServiceTest}, the cell lives as long as the context, and the drain time defaults to
 * 0. The application's principal is {@code application}. A client that you define yourself can read the cell's addresses from
 * {@code lockservice.urls}.
 */
@NullMarked
package io.lockservice.spring.boot;

import org.jspecify.annotations.NullMarked;
