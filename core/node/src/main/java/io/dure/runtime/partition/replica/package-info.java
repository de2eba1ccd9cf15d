/** One replica on its event loop: its state, its pending requests, and the effects of its core. */
@NullMarked
package io.dure.runtime.partition.replica;

import org.jspecify.annotations.NullMarked;
