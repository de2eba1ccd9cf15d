/**
 * Elections of partition leaders: after a failure, on request, for a controlled shutdown and for a
 * change of the voting set.
 */
@NullMarked
package io.dure.controller.election;

import org.jspecify.annotations.NullMarked;
