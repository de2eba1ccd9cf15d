/** Event loops, and the threads that perform blocking disk I/O for them. */
@NullMarked
package io.dure.runtime.loop;

import org.jspecify.annotations.NullMarked;
