/**
 * The data folder: files, free space, the folders of partitions, and the file {@code
 * replica-states}.
 */
@NullMarked
package io.dure.runtime.storage;

import org.jspecify.annotations.NullMarked;
