/** The tiered records in memory, which all event loops of a broker share. */
@NullMarked
package io.dure.backup.cache;

import org.jspecify.annotations.NullMarked;
