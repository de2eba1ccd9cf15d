/** The interface through which request handlers use the partitions of a node. */
@NullMarked
package io.dure.runtime.partition.api;

import org.jspecify.annotations.NullMarked;
