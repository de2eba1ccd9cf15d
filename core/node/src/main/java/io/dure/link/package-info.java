/**
 * The rules for the connections between brokers: which addresses to connect to, which responders to
 * accept, and when a connection is dead. {@code net.peer} applies them to sockets, and the
 * simulator to its streams. Start with {@link io.dure.link.ControlLinks}.
 */
@NullMarked
package io.dure.link;

import org.jspecify.annotations.NullMarked;
