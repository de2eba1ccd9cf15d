/** The data directory: files, free space and partition directories. */
@NullMarked
package io.dure.runtime.storage;

import org.jspecify.annotations.NullMarked;
