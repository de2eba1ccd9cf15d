/** The commands status, doctor and broker. */
@NullMarked
package io.dure.cli.cluster;

import org.jspecify.annotations.NullMarked;
