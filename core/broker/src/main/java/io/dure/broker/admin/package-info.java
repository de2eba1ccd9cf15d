/**
 * Handles {@link io.dure.rpc.AdminRequest}, the administrative operations that are not part of the
 * Kafka protocol.
 */
@NullMarked
package io.dure.broker.admin;

import org.jspecify.annotations.NullMarked;
