/** An example: work is split among the programs that are alive. */
@NullMarked
package io.lockservice.example.shards;

import org.jspecify.annotations.NullMarked;
