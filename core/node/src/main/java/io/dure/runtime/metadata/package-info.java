/**
 * The metadata log on this node: its quorum member, snapshots, recovery, and the controller while
 * this node leads the quorum.
 */
@NullMarked
package io.dure.runtime.metadata;

import org.jspecify.annotations.NullMarked;
