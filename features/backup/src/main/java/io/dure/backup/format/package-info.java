/** The objects of a backup. Methods that take a bucket block, and run on its threads. */
@NullMarked
package io.dure.backup.format;

import org.jspecify.annotations.NullMarked;
