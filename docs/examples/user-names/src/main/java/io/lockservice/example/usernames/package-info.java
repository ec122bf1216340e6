/** An example: a user name can be taken only once. */
@NullMarked
package io.lockservice.example.usernames;

import org.jspecify.annotations.NullMarked;
