/**
 * The data directory of a node: its lock, and the files that belong to the whole node.
 *
 * <p>Start reading at {@link io.dure.server.directory.DataDirectory}.
 */
@NullMarked
package io.dure.server.directory;

import org.jspecify.annotations.NullMarked;
