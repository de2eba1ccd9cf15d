/** The {@code client} commands, which read the brokers' tables of clients. */
@NullMarked
package io.dure.cli.clients;

import org.jspecify.annotations.NullMarked;
