/** Commands that start brokers on this machine. */
@NullMarked
package io.dure.cli.local;

import org.jspecify.annotations.NullMarked;
