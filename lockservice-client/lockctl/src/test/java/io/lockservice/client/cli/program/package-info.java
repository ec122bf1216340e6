/** Tests of how {@code lockctl} runs programs. */
@NullMarked
package io.lockservice.client.cli.program;

import org.jspecify.annotations.NullMarked;
