/**
 * Parses and checks text that people, editors and operating systems write: numbers, encodings, arguments, addresses.
 * Also writes JSON strings, and limits repeated log lines.
 *
 * <p>For the server, the client and the command line. Uses no other package.
 */
@NullMarked
package io.lockservice.text;

import org.jspecify.annotations.NullMarked;
