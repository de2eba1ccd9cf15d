/**
 * SASL authentication of clients and brokers, using Kafka's mechanisms and settings.
 *
 * <p>The main classes are {@link io.dure.net.login.Logins}, which holds the users and mechanisms of
 * a listener; {@link io.dure.net.login.IncomingLogin}, a state machine without threads or sockets
 * that authenticates a client; and {@link io.dure.net.login.OutgoingLogin}, which authenticates
 * this broker with another broker. Tokens are evaluated by the {@code SaslServer} implementations
 * in {@code kafka-clients}.
 */
@NullMarked
package io.dure.net.login;

import org.jspecify.annotations.NullMarked;
