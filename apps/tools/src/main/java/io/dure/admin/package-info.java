/**
 * The planning of administrative changes that the command line and the console share. It opens no
 * connections: each caller reads the cluster in its own way, and words its own messages. A type
 * parameter {@code P} is the caller's type of a topic partition.
 */
@NullMarked
package io.dure.admin;

import org.jspecify.annotations.NullMarked;
