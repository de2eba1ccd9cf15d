/**
 * The types that the cores of all coordinators share. {@code broker.coordinator} runs the cores.
 */
@NullMarked
package io.dure.coordinator;

import org.jspecify.annotations.NullMarked;
