/**
 * The listeners of a broker: their addresses, key stores, users and connection limit.
 *
 * <p>Start reading at {@link io.dure.server.listener.ServerListeners}.
 */
@NullMarked
package io.dure.server.listener;

import org.jspecify.annotations.NullMarked;
