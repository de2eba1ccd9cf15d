/** Accepts connections, and passes each to the client or the peer protocol. */
@NullMarked
package io.dure.net.listener;

import org.jspecify.annotations.NullMarked;
