/** The commands topic, produce, consume and group. */
@NullMarked
package io.dure.cli.records;

import org.jspecify.annotations.NullMarked;
