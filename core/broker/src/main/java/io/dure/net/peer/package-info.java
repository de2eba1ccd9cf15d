/** The connections to other brokers. */
@NullMarked
package io.dure.net.peer;

import org.jspecify.annotations.NullMarked;
