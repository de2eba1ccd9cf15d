/**
 * The client side of Kafka's protocol and security settings, shared by the command line, mirrors,
 * the schema registry client and connections between brokers.
 *
 * <p>This package reads no client file and resolves no placeholder, so it can be given the settings
 * that a user sends to a broker.
 */
@NullMarked
package io.dure.client;

import org.jspecify.annotations.NullMarked;
