/**
 * Components shared by the hosts of partitions and of the metadata log: a log with group commit,
 * and the context of an event loop.
 */
@NullMarked
package io.dure.runtime.host;

import org.jspecify.annotations.NullMarked;
