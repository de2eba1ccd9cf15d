/**
 * The typed requests that Kafka's protocol lacks, and their responses. {@link
 * io.dure.rpc.TypedRequest} is the table of all of them.
 */
@NullMarked
package io.dure.rpc;

import org.jspecify.annotations.NullMarked;
