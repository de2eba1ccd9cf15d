/** Reads series of chunks for consumers, restores, copies and verification. */
@NullMarked
package io.dure.backup.read;

import org.jspecify.annotations.NullMarked;
