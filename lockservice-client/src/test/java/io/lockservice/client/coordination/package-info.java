/** Tests of the recipes other than locks and elections, mostly against a real cell. */
@NullMarked
package io.lockservice.client.coordination;

import org.jspecify.annotations.NullMarked;
