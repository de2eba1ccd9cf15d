/** Serves {@link io.dure.rpc.AdminRequest}: the administration that Kafka's protocol lacks. */
@NullMarked
package io.dure.broker.admin;

import org.jspecify.annotations.NullMarked;
