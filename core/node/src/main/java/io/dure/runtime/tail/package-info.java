/** The tail cache, which holds the end of a busy log for direct writes and for reads. */
@NullMarked
package io.dure.runtime.tail;

import org.jspecify.annotations.NullMarked;
