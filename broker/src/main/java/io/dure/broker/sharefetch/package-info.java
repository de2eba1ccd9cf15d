/** ShareFetch, ShareAcknowledge and share sessions. */
@NullMarked
package io.dure.broker.sharefetch;

import org.jspecify.annotations.NullMarked;
