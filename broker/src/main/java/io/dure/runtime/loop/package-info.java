/** Event loops, and the threads that wait for the disk in their place. */
@NullMarked
package io.dure.runtime.loop;

import org.jspecify.annotations.NullMarked;
