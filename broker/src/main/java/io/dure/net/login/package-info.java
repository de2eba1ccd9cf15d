/**
 * Logins by SASL, of clients and of other brokers, with Kafka's mechanisms and settings.
 *
 * <p>Enter at {@link io.dure.net.login.Logins}, which knows the users and mechanisms of one
 * listener; {@link io.dure.net.login.IncomingLogin}, the login of one client, a state machine
 * without threads and sockets; and {@link io.dure.net.login.OutgoingLogin}, the login of this
 * broker at another one. Tokens are evaluated by the {@code SaslServer}s of {@code kafka-clients}.
 */
@NullMarked
package io.dure.net.login;

import org.jspecify.annotations.NullMarked;
