package io.lockservice;

/**
 * Notifies the event listeners of a Spring application that this instance has become the leader, or has stopped being the leader. The
 * Spring Boot starter publishes this event for each bean that is annotated with {@link Leads}, and for each role in
 * {@code lockservice.leader.roles}.
 *
 * @param role the role, as specified in the annotation or the property
 * @param leads true before the leader's work starts, and false after the work has stopped
 * @param token the {@linkplain Hold#token fencing token} of this leadership term
 * @param sequencer the {@linkplain Hold#sequencer sequencer} of this leadership term
 */
public record LeadershipEvent(String role, boolean leads, long token, String sequencer) {}
