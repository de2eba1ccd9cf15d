/**
 * What the hosts of partitions and of the metadata log share: a log with group commit, and the
 * context of one event loop.
 */
@NullMarked
package io.dure.runtime.host;

import org.jspecify.annotations.NullMarked;
