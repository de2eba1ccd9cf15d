/** Asynchronous writes with Linux's io_uring, and their integration into an event loop. */
@NullMarked
package io.dure.runtime.uring;

import org.jspecify.annotations.NullMarked;
