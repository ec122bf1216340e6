package io.lockservice.spring.boot.election;

import java.util.Set;
import org.springframework.context.Lifecycle;

/** Stands in elections while it runs. */
public interface Contender extends Lifecycle {
    /** The names of the elections' locks. */
    Set<String> locks();
}
