/** The state and the decisions of the schema registry, without I/O. */
@NullMarked
package io.dure.registry.core;

import org.jspecify.annotations.NullMarked;
