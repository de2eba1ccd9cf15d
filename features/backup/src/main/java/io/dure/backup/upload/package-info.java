/** The part of a backup that runs on the leaders of partitions. */
@NullMarked
package io.dure.backup.upload;

import org.jspecify.annotations.NullMarked;
