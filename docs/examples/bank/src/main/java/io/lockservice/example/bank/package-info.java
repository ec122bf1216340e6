/** An example: money moves between accounts, all or nothing, while a report reads a snapshot. */
@NullMarked
package io.lockservice.example.bank;

import org.jspecify.annotations.NullMarked;
