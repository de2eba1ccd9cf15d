/** The settings of a log: its files, retention and compaction. */
@NullMarked
package io.dure.log.settings;

import org.jspecify.annotations.NullMarked;
