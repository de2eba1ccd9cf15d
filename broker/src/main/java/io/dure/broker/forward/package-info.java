/**
 * Requests that only the active controller may decide: the broker that receives one forwards it and
 * returns the controller's response.
 */
@NullMarked
package io.dure.broker.forward;

import org.jspecify.annotations.NullMarked;
