/** Measures what teams use, and enforces their storage limits. */
@NullMarked
package io.dure.runtime.team;

import org.jspecify.annotations.NullMarked;
