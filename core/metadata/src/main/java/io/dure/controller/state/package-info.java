/**
 * The state that the parts of an active controller share. {@link
 * io.dure.controller.state.ControllerContext} is the only place that appends metadata records, and
 * contains the feature gate.
 */
@NullMarked
package io.dure.controller.state;

import org.jspecify.annotations.NullMarked;
