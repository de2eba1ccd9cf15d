/**
 * The controller's inputs and outputs: commands and their results, events, effects and settings.
 */
@NullMarked
package io.dure.controller.api;

import org.jspecify.annotations.NullMarked;
