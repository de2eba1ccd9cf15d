/** The connection of a command to a cluster, and the explanation of its failures. */
@NullMarked
package io.dure.cli.client;

import org.jspecify.annotations.NullMarked;
