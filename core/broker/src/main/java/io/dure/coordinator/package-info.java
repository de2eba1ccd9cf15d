/** Types shared by all coordinator cores. {@code broker.coordinator} runs the cores. */
@NullMarked
package io.dure.coordinator;

import org.jspecify.annotations.NullMarked;
