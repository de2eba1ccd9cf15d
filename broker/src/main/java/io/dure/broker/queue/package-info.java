/** Reports on share groups, and the redrive of dead letters. */
@NullMarked
package io.dure.broker.queue;

import org.jspecify.annotations.NullMarked;
