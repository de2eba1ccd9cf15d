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
      KEYS.node("ssl.keystore.location", string("a file"))
          .text(
              "The broker's private key and certificate. A changed file is used for new"
                  + " connections within seconds.");
  public static final Setting<String> KEYSTORE_TYPE =
      KEYS.node("ssl.keystore.type", string(STORE_TYPES), "JKS").text("Format of the key store.");
  public static final Setting<String> KEYSTORE_PASSWORD =
      KEYS.node("ssl.keystore.password", PASSWORD)
          .text("Password of the key store; PEM files have none.");
  public static final Setting<String> KEY_PASSWORD =
      KEYS.node("ssl.key.password", PASSWORD)
          .text("Password of the private key, if it has one of its own.");
  public static final Setting<String> KEYSTORE_KEY =
      KEYS.node("ssl.keystore.key", PASSWORD)
          .text("The private key itself, as PEM text, instead of a file.");
  public static final Setting<String> KEYSTORE_CHAIN =
      KEYS.node("ssl.keystore.certificate.chain", string("PEM text"))
          .text("The certificate itself, with those that it depends on, instead of a file.");
  public static final Setting<String> TRUSTSTORE_LOCATION =
      KEYS.node("ssl.truststore.location", string("a file"))
          .text(
              "The authorities whose certificates are trusted: those of clients and of the"
                  + " other brokers.");
  public static final Setting<String> TRUSTSTORE_TYPE =
      KEYS.node("ssl.truststore.type", string(STORE_TYPES), "JKS")
          .text("Format of the trust store.");
  public static final Setting<String> TRUSTSTORE_PASSWORD =
      KEYS.node("ssl.truststore.password", PASSWORD)
          .text("Password of the trust store; PEM files have none.");
  public static final Setting<String> TRUSTSTORE_CERTIFICATES =
      KEYS.node("ssl.truststore.certificates", string("PEM text"))
          .text("The trusted certificates themselves, instead of a file.");
  public static final Setting<String> CLIENT_AUTH =
      KEYS.node("ssl.client.auth", choice("none", "requested", "required"), "none")
          .text("Whether clients have to show a certificate. Other brokers always have to.");
  public static final Setting<String> PROTOCOL =
      KEYS.node("ssl.protocol", string("TLSv1.2, TLSv1.3"), "TLSv1.3")
          .text("The newest version of TLS used.");
  public static final Setting<List<String>> ENABLED_PROTOCOLS =
      KEYS.node("ssl.enabled.protocols", strings("TLSv1.2, TLSv1.3"))
          .text("The allowed versions of TLS; both if not given.");
  public static final Setting<List<String>> CIPHER_SUITES =
      KEYS.node("ssl.cipher.suites", strings("names, with commas"))
          .text("The allowed ciphers; those of Java if not given.");
  public static final Setting<String> ENDPOINT_IDENTIFICATION =
      KEYS.node("ssl.endpoint.identification.algorithm", string("https or nothing"), "https")
          .text(
              "Whether another broker's certificate has to name the host where that broker"
                  + " listens.");
  public static final Setting<String> PRINCIPAL_RULES =
      KEYS.node(
              "ssl.principal.mapping.rules",
              string("RULE:PATTERN/NAME/, DEFAULT, with commas"),
              "DEFAULT")
          .text(
              "The user's name by the name in a client's certificate; by default that whole"
                  + " name.");
  public static final Setting<Boolean> ALLOW_PLAINTEXT =
      KEYS.node("ssl.allow.plaintext", BOOLEAN, "false")
          .text(
              "Whether the port also takes connections without TLS, of clients and of"
                  + " brokers, while a running cluster changes to it.");

  private TlsKeys() {}
}
