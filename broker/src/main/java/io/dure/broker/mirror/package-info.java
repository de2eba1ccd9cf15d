/** Assembles the components of mirrors, and serves their admin requests. */
@NullMarked
package io.dure.broker.mirror;

import org.jspecify.annotations.NullMarked;
