/** Mirrors. {@link io.dure.mirror.MirrorFeature} is their only entry point for the server. */
@NullMarked
package io.dure.mirror;

import org.jspecify.annotations.NullMarked;
