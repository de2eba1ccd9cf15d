/** The part of the metadata that concerns teams. */
@NullMarked
package io.dure.metadata.team;

import org.jspecify.annotations.NullMarked;
