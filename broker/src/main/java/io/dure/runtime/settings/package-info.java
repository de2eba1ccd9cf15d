/** The settings that a node is started with, and the settings of its logs. */
@NullMarked
package io.dure.runtime.settings;

import org.jspecify.annotations.NullMarked;
