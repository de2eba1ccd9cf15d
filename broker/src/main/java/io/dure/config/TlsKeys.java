package io.dure.config;

import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.PASSWORD;
import static io.dure.config.ValueType.choice;
import static io.dure.config.ValueType.string;
import static io.dure.config.ValueType.strings;

import java.util.List;

/** The settings of a listener with TLS ({@code SSL://} or {@code SASL_SSL://}). */
public final class TlsKeys {
  public static final Section KEYS = new Section("TLS");

  private static final String STORE_TYPES = "JKS, PKCS12, PEM";

  public static final Setting<String> KEYSTORE_LOCATION =
      KEYS.node("ssl.keystore.location", string("a file path"))
          .text(
              "The location of the key store file, which contains the broker's private key"
                  + " and certificate. If the file changes, new connections use it within seconds.");
  public static final Setting<String> KEYSTORE_TYPE =
      KEYS.node("ssl.keystore.type", string(STORE_TYPES), "JKS")
          .text("The file format of the key store.");
  public static final Setting<String> KEYSTORE_PASSWORD =
      KEYS.node("ssl.keystore.password", PASSWORD)
          .text("The password of the key store file. PEM files have no store password.");
  public static final Setting<String> KEY_PASSWORD =
      KEYS.node("ssl.key.password", PASSWORD)
          .text("The password of the private key, if it has a separate password.");
  public static final Setting<String> KEYSTORE_KEY =
      KEYS.node("ssl.keystore.key", PASSWORD)
          .text("The private key in PEM format, as an alternative to a key store file.");
  public static final Setting<String> KEYSTORE_CHAIN =
      KEYS.node("ssl.keystore.certificate.chain", string("PEM text"))
          .text("The certificate chain in PEM format, as an alternative to a key store file.");
  public static final Setting<String> TRUSTSTORE_LOCATION =
      KEYS.node("ssl.truststore.location", string("a file path"))
          .text(
              "The location of the trust store file, which contains the CAs that are trusted"
                  + " for the certificates of clients and other brokers.");
  public static final Setting<String> TRUSTSTORE_TYPE =
      KEYS.node("ssl.truststore.type", string(STORE_TYPES), "JKS")
          .text("The file format of the trust store.");
  public static final Setting<String> TRUSTSTORE_PASSWORD =
      KEYS.node("ssl.truststore.password", PASSWORD)
          .text("The password of the trust store file. PEM files have no store password.");
  public static final Setting<String> TRUSTSTORE_CERTIFICATES =
      KEYS.node("ssl.truststore.certificates", string("PEM text"))
          .text("The trusted certificates in PEM format, as an alternative to a trust store file.");
  public static final Setting<String> CLIENT_AUTH =
      KEYS.node("ssl.client.auth", choice("none", "requested", "required"), "none")
          .text(
              "Controls whether clients must present a certificate. Other brokers must always"
                  + " present one.");
  public static final Setting<String> PROTOCOL =
      KEYS.node("ssl.protocol", string("TLSv1.2, TLSv1.3"), "TLSv1.3")
          .text("The highest TLS version to use.");
  public static final Setting<List<String>> ENABLED_PROTOCOLS =
      KEYS.node("ssl.enabled.protocols", strings("TLSv1.2, TLSv1.3"))
          .text("The TLS versions that are enabled. If not set, both versions are enabled.");
  public static final Setting<List<String>> CIPHER_SUITES =
      KEYS.node("ssl.cipher.suites", strings("comma-separated names"))
          .text("The cipher suites that are enabled. If not set, the JVM's defaults are used.");
  public static final Setting<String> ENDPOINT_IDENTIFICATION =
      KEYS.node("ssl.endpoint.identification.algorithm", string("https or empty"), "https")
          .text(
              "The algorithm used to verify that another broker's certificate matches its"
                  + " host name. An empty value disables host name verification.");
  public static final Setting<String> PRINCIPAL_RULES =
      KEYS.node(
              "ssl.principal.mapping.rules",
              string("comma-separated RULE:PATTERN/NAME/ or DEFAULT"),
              "DEFAULT")
          .text(
              "The rules that map the distinguished name in a client certificate to a user"
                  + " name. By default, the full distinguished name is used.");
  public static final Setting<Boolean> ALLOW_PLAINTEXT =
      KEYS.node("ssl.allow.plaintext", BOOLEAN, "false")
          .text(
              "Allows clients and brokers to connect to the port without TLS. Use this while"
                  + " migrating a running cluster to TLS.");

  private TlsKeys() {}
}
