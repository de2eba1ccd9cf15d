/** Connects commands to a cluster and explains connection and request failures. */
@NullMarked
package io.dure.cli.client;

import org.jspecify.annotations.NullMarked;
