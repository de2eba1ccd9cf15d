/**
 * Metrics that clients push (KIP-714): the subscription and the latest values of each client. The
 * state is owned by the node's home loop; pushes are decompressed and parsed on threads of their
 * own.
 */
@NullMarked
package io.dure.broker.telemetry;

import org.jspecify.annotations.NullMarked;
