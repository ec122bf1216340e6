package io.lockservice;

/**
 * Tells the listeners of a Spring application that this instance begins or ceases to lead. The Spring Boot starter publishes it for each
 * bean with {@link Leads}, and for each role in {@code lockservice.leader.roles}.
 *
 * @param role the role, as the annotation or the property names it
 * @param leads true before the leader's work starts; false after it has stopped
 * @param token the {@linkplain Hold#token fencing token} of this leadership
 * @param sequencer the {@linkplain Hold#sequencer sequencer} of this leadership
 */
public record LeadershipEvent(String role, boolean leads, long token, String sequencer) {}
