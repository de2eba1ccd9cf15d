/** Share groups. {@link io.dure.share.ShareFeature} is their only entry point for the server. */
@NullMarked
package io.dure.share;

import org.jspecify.annotations.NullMarked;
