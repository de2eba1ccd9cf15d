package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.net.login.LoginSettings;
import io.dure.net.tls.TlsSettings;
import java.util.Optional;

/**
 * The configuration of one listener.
 *
 * @param protocol the value that clients must use for {@code security.protocol}
 * @param advertised the address advertised to clients, if configured
 * @param tls empty if connections are not encrypted
 * @param logins empty if clients do not authenticate with SASL
 */
public record ListenerConfig(
    String name,
    String protocol,
    Endpoint address,
    Optional<Endpoint> advertised,
    Optional<TlsSettings> tls,
    Optional<LoginSettings> logins) {}
