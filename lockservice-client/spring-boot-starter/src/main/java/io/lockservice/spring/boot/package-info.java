/**
 * Configures the client and its adapters for Spring Boot, as {@code docs/using/spring-boot.md} describes.
 *
 * <p>Each library that an application may lack has an auto-configuration of its own. Only that class, and the classes that it creates, may
 * use the library.
 *
 * <p><b>Properties.</b> An empty value counts as not set. A client bean of your own gets neither the properties nor the customizers. A
 * property that has no effect causes a warning. However, startup fails if no election can be run for a configured leader role. That happens
 * if Spring Integration is missing, if there are several client beans and none is primary, or if the name of the roles property is
 * misspelled.
 *
 * <p><b>Registration.</b>
 *
 * <ul>
 *   <li>{@code spring.cloud.inetutils} can choose the address. If the web server has TLS, other instances call it with {@code https}.
 *   <li>The starter queries the {@code readiness} health group in-process, which requires the {@code health} endpoint. The instance is down
 *       if the group's status maps to an HTTP status outside 200 to 299, if an indicator throws, or if the group times out. A hanging
 *       indicator is interrupted. The reason that is published for a down instance never includes an indicator's details.
 *   <li>Setting {@code DOWN} at the {@code serviceregistry} endpoint marks the instance as down. Setting {@code UP} makes its status follow
 *       readiness again. The endpoint does not show a {@code lockctl drain}.
 *   <li>A stopping application waits up to 3 s for the cell, and skips the drain time if it was never up. The starter lowers the
 *       default of {@code spring.cloud.loadbalancer.cache.ttl} to 1 s.
 * </ul>
 *
 * <p><b>Elections.</b> A role's lock is {@code locks/ROLE} in the application's directory. If you define your own
 * {@code LockServiceLockRegistry}, the lock comes from that registry instead. Each role has the beans {@code Context} and
 * {@code LockRegistryLeaderInitiator}, with the role as their qualifier. If you define an initiator for a role, it replaces the starter's
 * initiator for that role only.
 *
 * <ul>
 *   <li>A candidate keeps the JVM running until the context is closed, and keeps trying if the cell refuses it. A child context runs no
 *       election for a role if its parent already runs one.
 *   <li>Each role has its own non-daemon thread, which calls the listeners in order. On that thread, calling {@code stop()} on any role's
 *       initiator returns at once. The executor and error handler of your multicaster do not apply. If you call
 *       {@code setLeaderEventPublisher}, your publisher calls the listeners.
 *   <li>If a listener throws, the others are still called, and the lock is released. If that happens at {@code OnGrantedEvent},
 *       the instance is a candidate again after a pause. The leader also steps down if an endpoint fails to start.
 *   <li>If a listener of {@code OnGrantedEvent} does the work itself, later listeners and the endpoints wait for it. When the leadership
 *       ends, that listener is interrupted. The later listeners then get {@code OnRevokedEvent} without ever having received
 *       {@code OnGrantedEvent}.
 *   <li>An endpoint with a role ignores {@code autoStartup}, unless it is created after the context has started. An endpoint created that
 *       late needs {@code autoStartup(false)}, and starts at the next {@code OnGrantedEvent}. A poller with a role polls only on the
 *       leader, even if you start it. Before handing over, the leader waits up to {@code spring.lifecycle.timeout-per-shutdown-phase} for
 *       messages that are still being handled.
 * </ul>
 *
 * <p><b>Stopping.</b> The instance first leaves the elections in which it does not lead. Closing the election and the client can take
 * 10 s each.
 *
 * <ul>
 *   <li>The starter waits for scheduled and asynchronous methods, and for the tasks of beans that are an {@code ExecutorService} or one of
 *       Spring's executors or schedulers. If such a bean needs a {@code TaskDecorator}, set it when you create the bean: setting it later
 *       hides the bean's tasks from the starter. End a looping task at {@code ContextClosedEvent}. A task that stops the application should
 *       do so from a new thread, or the shutdown will wait for that same task.
 *   <li>A listener may close the context or call {@code System.exit}, which needs Spring Boot's shutdown hook. If a daemon thread
 *       closes the context, the JVM waits for the stop and up to 1 s more, so that your exit status is kept.
 * </ul>
 *
 * <p><b>Reading settings.</b> The cell is read directly after Spring Boot's own files, so post-processors and logging see its values.
 * If a post-processor provides or decrypts the address or the token, the cell is read later, and the post-processors miss its values
 * until the first change. To keep a token out of the files, use {@code lockservice.bearer-token-file} instead.
 *
 * <ul>
 *   <li>The cell's files have the same precedence as a local import in the same place: a later import overrides all of them except the
 *       profile-specific ones. If the import is set in a system property or an environment variable, the cell overrides all local files.
 *   <li>All files, including {@code .properties} files, may be UTF-8 or UTF-16, with any line endings, and with or without a byte-order
 *       mark. The starter refuses other encodings, tabs that indent YAML, and invisible characters in or after keys.
 * </ul>
 *
 * <p><b>Changing settings.</b> A write to a settings file never waits for the applications, so they may skip intermediate versions. Nothing
 * is refreshed if no value has changed. One {@code RefreshScopeRefreshedEvent} follows each change, when all beans have the new values. The
 * source of an {@code EnvironmentChangeEvent} is not the context.
 *
 * <ul>
 *   <li>Spring Cloud Context 5.0.4 resets a properties object before it calls the setters. With 4.3.0, a deleted key keeps its value. If
 *       you delete a log level's key, the logger returns to the level that it had before the key was added. If the key was already there at
 *       startup, the logger inherits its parent's level, and the root logger returns to {@code INFO}.
 *   <li>For each change, the environment post-processors run twice on a copy of the environment: once with the cell's old files, and once
 *       with the new ones. Local files and other imports are not read again. The starter applies the property sources that the
 *       post-processors add, and their replacements for the cell's sources. A generated value, such as a random id, is kept: the starter
 *       recognizes it because the run with the old files does not reproduce it.
 *   <li>The starter refuses a change that fails validation (see the next item). It also refuses a change if a file named in the import is
 *       deleted, a post-processor or a decryption fails, a log level does not exist, or a {@code Value} annotation cannot be resolved. If
 *       applying a change fails and the rollback fails too, the change stays in effect.
 *   <li>The starter first validates a change by binding it to a temporary instance of the properties class. That instance's setters run
 *       once all values have passed a type check; the setters of list and map elements already run during the check. So even a refused
 *       change can have side effects: a setter may write to a static field, and a post-processor may set a system property or modify an
 *       existing property source. To undo these effects, the starter runs the setters and post-processors again with the old values, if
 *       there were any.
 * </ul>
 *
 * <p><b>Tests.</b> With the full client's {@code LockServiceTest}, the cell lives as long as the context, and the drain time defaults to 0.
 * The application's principal is {@code application}. A client that you define yourself finds the cell in {@code lockservice.urls}.
 */
@NullMarked
package io.lockservice.spring.boot;

import org.jspecify.annotations.NullMarked;
