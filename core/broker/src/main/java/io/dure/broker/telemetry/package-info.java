/**
 * Client metrics (KIP-714): the subscription and latest pushed values of each client. The node's
 * home loop owns the state. Pushes are decompressed and parsed on separate threads.
 */
@NullMarked
package io.dure.broker.telemetry;

import org.jspecify.annotations.NullMarked;
