/**
 * Support for requests that only the active controller can handle. The broker that receives such a
 * request forwards it and returns the controller's response.
 */
@NullMarked
package io.dure.broker.forward;

import org.jspecify.annotations.NullMarked;
