/** The startup settings of a node, and the settings of its logs. */
@NullMarked
package io.dure.runtime.settings;

import org.jspecify.annotations.NullMarked;
