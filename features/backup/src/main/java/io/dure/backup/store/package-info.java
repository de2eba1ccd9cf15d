/** The stores that hold a backup, and the threads that wait for them. */
@NullMarked
package io.dure.backup.store;

import org.jspecify.annotations.NullMarked;
