/**
 * The consumer group APIs and the group coordinators, one for each partition of {@code
 * __consumer_offsets} that this node leads.
 */
@NullMarked
package io.dure.broker.group;

import org.jspecify.annotations.NullMarked;
