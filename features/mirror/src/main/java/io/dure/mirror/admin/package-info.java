/** Assembles the components of mirrors, and serves their admin requests. */
@NullMarked
package io.dure.mirror.admin;

import org.jspecify.annotations.NullMarked;
