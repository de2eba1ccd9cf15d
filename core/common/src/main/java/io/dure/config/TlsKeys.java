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
              "The file with the broker's private key and certificate. New connections use"
                  + " a changed file within seconds.");
  public static final Setting<String> KEYSTORE_TYPE =
      KEYS.node("ssl.keystore.type", string(STORE_TYPES), "JKS").text("The key store's format.");
  public static final Setting<String> KEYSTORE_PASSWORD =
      KEYS.node("ssl.keystore.password", PASSWORD)
          .text("The key store's password. PEM files have none.");
  public static final Setting<String> KEY_PASSWORD =
      KEYS.node("ssl.key.password", PASSWORD).text("The private key's password, if separate.");
  public static final Setting<String> KEYSTORE_KEY =
      KEYS.node("ssl.keystore.key", PASSWORD).text("The private key as PEM, instead of a file.");
  public static final Setting<String> KEYSTORE_CHAIN =
      KEYS.node("ssl.keystore.certificate.chain", string("PEM text"))
          .text("The certificate chain, instead of a file.");
  public static final Setting<String> TRUSTSTORE_LOCATION =
      KEYS.node("ssl.truststore.location", string("a file path"))
          .text("The file with the CAs that are trusted for clients and brokers.");
  public static final Setting<String> TRUSTSTORE_TYPE =
      KEYS.node("ssl.truststore.type", string(STORE_TYPES), "JKS")
          .text("The trust store's format.");
  public static final Setting<String> TRUSTSTORE_PASSWORD =
      KEYS.node("ssl.truststore.password", PASSWORD)
          .text("The trust store's password. PEM files have none.");
  public static final Setting<String> TRUSTSTORE_CERTIFICATES =
      KEYS.node("ssl.truststore.certificates", string("PEM text"))
          .text("The trusted certificates, instead of a file.");
  public static final Setting<String> CLIENT_AUTH =
      KEYS.node("ssl.client.auth", choice("none", "requested", "required"), "none")
          .text("Controls whether clients need a certificate. Brokers always do.");
  public static final Setting<String> PROTOCOL =
      KEYS.node("ssl.protocol", string("TLSv1.2, TLSv1.3"), "TLSv1.3")
          .text("The highest TLS version to use.");
  public static final Setting<List<String>> ENABLED_PROTOCOLS =
      KEYS.node("ssl.enabled.protocols", strings("TLSv1.2, TLSv1.3"))
          .text("The enabled TLS versions; both by default.");
  public static final Setting<List<String>> CIPHER_SUITES =
      KEYS.node("ssl.cipher.suites", strings("comma-separated names"))
          .text("The enabled cipher suites; the JVM's by default.");
  public static final Setting<String> ENDPOINT_IDENTIFICATION =
      KEYS.node("ssl.endpoint.identification.algorithm", string("https or empty"), "https")
          .text("Verifies the host names in other brokers' certificates, unless empty.");
  public static final Setting<String> PRINCIPAL_RULES =
      KEYS.node(
              "ssl.principal.mapping.rules",
              string("comma-separated RULE:PATTERN/NAME/ or DEFAULT"),
              "DEFAULT")
          .text(
              "Maps a certificate's distinguished name to a user name. DEFAULT keeps the"
                  + " full name.");
  public static final Setting<Boolean> ALLOW_PLAINTEXT =
      KEYS.node("ssl.allow.plaintext", BOOLEAN, "false")
          .text("Also accepts connections without TLS, for migrating a running cluster.");

  private TlsKeys() {}
}
