/**
 * Configures the client and its adapters for Spring Boot, as {@code docs/using/spring-boot.md} describes.
 *
 * <p>Each library that an application may lack has an auto-configuration of its own. Only that class, and the classes that it creates, may
 * use the library.
 *
 * <p><b>Properties.</b> An empty value counts as not set. A client bean of your own gets neither the properties nor the customizers. A
 * property without effect causes a warning, but the start fails if a configured role has no election: Spring Integration is missing, none
 * of several clients is primary, or the property of the roles is mistyped.
 *
 * <p><b>Registration.</b>
 *
 * <ul>
 *   <li>{@code spring.cloud.inetutils} can choose the address. If the web server has TLS, other instances call it with {@code https}.
 *   <li>The starter asks the health group {@code readiness} inside the application, and needs the {@code health} endpoint. The instance is
 *       down if the group would not answer with 200 to 299, if an indicator throws, or if the group times out. A hanging indicator is
 *       interrupted. The reason that is published for a down instance never includes an indicator's details.
 *   <li>At the endpoint {@code serviceregistry}, {@code DOWN} means down, and with {@code UP} the instance follows readiness again.
 *       The endpoint does not show a {@code lockctl drain}.
 *   <li>A stopping application waits up to 3 s for the cell, and skips the drain time if it was never up. The starter lowers the
 *       default of {@code spring.cloud.loadbalancer.cache.ttl} to 1 s.
 * </ul>
 *
 * <p><b>Elections.</b> A role's lock is {@code locks/ROLE} in the application's directory, or its lock in your own
 * {@code LockServiceLockRegistry}. Each role has the beans {@code Context} and {@code LockRegistryLeaderInitiator}, with the role as
 * their qualifier. Your own initiator replaces the starter's only for its role.
 *
 * <ul>
 *   <li>A candidate keeps the JVM running until the context is closed, and keeps trying if the cell refuses it. A child context does
 *       not elect a role that its parent elects.
 *   <li>The listeners of a role run in order on its own thread, which is not a daemon. There, {@code stop()} of any role returns at
 *       once. The executor and error handler of your multicaster do not apply. If you call {@code setLeaderEventPublisher},
 *       your publisher calls the listeners.
 *   <li>If a listener throws, the others are still called, and the lock is released. If that happens at {@code OnGrantedEvent},
 *       the instance is a candidate again after a pause. The leader also steps down if an endpoint fails to start.
 *   <li>If a listener of {@code OnGrantedEvent} does the work itself, later listeners and the endpoints wait for it. When the
 *       leadership ends, it is interrupted, and the later listeners get only {@code OnRevokedEvent}, for work that never began.
 *   <li>An endpoint with a role ignores {@code autoStartup}, unless it is created after the context has started. Such an endpoint
 *       needs {@code autoStartup(false)}, and starts at the next {@code OnGrantedEvent}. A poller with a role polls only on the
 *       leader, even if you start it. A hand-over waits for messages up to {@code spring.lifecycle.timeout-per-shutdown-phase}.
 * </ul>
 *
 * <p><b>Stopping.</b> The instance first leaves the elections in which it does not lead. Closing the election and the client can take
 * 10 s each.
 *
 * <ul>
 *   <li>The starter waits for scheduled and asynchronous methods, and for the tasks of beans that are an {@code ExecutorService} or
 *       one of Spring's executors or schedulers. Set a {@code TaskDecorator} when you create such a bean, because setting it later hides
 *       the bean's tasks from the starter. End a looping task at {@code ContextClosedEvent}, and let a task use a new thread to stop the
 *       application.
 *   <li>A listener may close the context or call {@code System.exit}, which needs Spring Boot's shutdown hook. If a daemon thread
 *       closes the context, the JVM waits for the stop and up to 1 s more, so that your exit status is kept.
 * </ul>
 *
 * <p><b>Reading settings.</b> The cell is read directly after Spring Boot's own files, so post-processors and logging see its values.
 * If a post-processor provides or decrypts the address or the token, the cell is read later, and the post-processors miss its values
 * until the first change. To keep a token out of the files, use {@code lockservice.bearer-token-file} instead.
 *
 * <ul>
 *   <li>The cell's files have the same precedence as a local import in the same place: a later import overrides them, except those of
 *       profiles. If a system property or an environment variable has the import, the cell overrides all local files.
 *   <li>Files may be UTF-8 or UTF-16, also {@code .properties}, with any line ends or byte-order mark. The starter refuses other
 *       encodings, tabs that indent YAML, and invisible characters in or after keys.
 * </ul>
 *
 * <p><b>Changing settings.</b> A write to a settings file never waits for the applications, so they may skip intermediate versions. Nothing
 * is refreshed if no value has changed. One {@code RefreshScopeRefreshedEvent} follows each change, when all beans have the new values. The
 * source of an {@code EnvironmentChangeEvent} is not the context.
 *
 * <ul>
 *   <li>Spring Cloud Context 5.0.4 resets a properties object before it calls the setters. With 4.3.0, a deleted key keeps its value.
 *       A deleted log level restores the earlier one, or the inherited one if the key was there at startup.
 *   <li>The post-processors run on a copy of the environment, with the old files and with the new ones, but with no local file or
 *       other import. The starter applies the sources that they add, and the cell's sources that they replace. A value that the old
 *       files do not reproduce, such as a random id, stays.
 *   <li>A change is also refused if a file that the import names is deleted, a post-processor or a decryption fails, a log level does
 *       not exist, or a {@code Value} gets no value. If undoing a change fails too, the change stays.
 *   <li>The starter first validates a change by binding it to a temporary instance of the properties class. It calls that instance's
 *       setters after checking the types of all values, but the setters of list and map elements even before. So a setter that writes to a
 *       static field takes effect, as does a post-processor that sets a system property or writes into an existing source. After a refusal
 *       they run with the old values again, if there were any.
 * </ul>
 *
 * <p><b>Tests.</b> With the full client's {@code LockServiceTest}, the cell lives as long as the context, and the drain time defaults to 0. The
 * application's principal is {@code application}. A client that you define yourself finds the cell in {@code lockservice.urls}.
 */
@NullMarked
package io.lockservice.spring.boot;

import org.jspecify.annotations.NullMarked;
