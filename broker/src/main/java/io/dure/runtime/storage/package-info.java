/**
 * The data directory: files, free space, partition directories, and the {@code replica-states}
 * file.
 */
@NullMarked
package io.dure.runtime.storage;

import org.jspecify.annotations.NullMarked;
