/** The file {@code replica-states}, which stores what each replica has promised and joined. */
@NullMarked
package io.dure.runtime.states;

import org.jspecify.annotations.NullMarked;
