package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.net.login.LoginSettings;
import io.dure.net.tls.TlsSettings;
import java.util.Optional;

/**
 * One listener of this broker.
 *
 * @param protocol what clients have to set as {@code security.protocol}
 * @param advertised the address that clients are told; empty if none is given
 * @param tls empty if connections are not encrypted
 * @param logins empty if clients do not log in
 */
public record ListenerConfig(
    String name,
    String protocol,
    Endpoint address,
    Optional<Endpoint> advertised,
    Optional<TlsSettings> tls,
    Optional<LoginSettings> logins) {}
