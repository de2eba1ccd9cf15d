/**
 * The typed requests that Kafka's protocol lacks, and their responses. {@link
 * io.dure.rpc.TypedRequest} is the root of all request types.
 */
@NullMarked
package io.dure.rpc;

import org.jspecify.annotations.NullMarked;
