/** The table of a broker's clients, with their traffic, errors, topics and groups. */
@NullMarked
package io.dure.runtime.clients;

import org.jspecify.annotations.NullMarked;
