package io.dure.config;

import static io.dure.config.Setting.Trait.EXACT;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.PASSWORD;
import static io.dure.config.ValueType.choice;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.string;
import static io.dure.config.ValueType.strings;

import io.dure.base.Endpoint;
import java.util.List;
import java.util.Optional;

/** The identity of a node, its addresses, its console, and what it creates at startup. */
public final class NodeKeys {
  public static final Section KEYS = new Section("Identity, addresses and console");

  public static final Setting<Integer> NODE_ID =
      KEYS.node("node.id", int32(0), 1)
          .with(EXACT)
          .text("This broker's ID (--node), which is stored in the data directory.");
  public static final Setting<Endpoint> LISTENERS =
      KEYS.node("listeners", Addresses.LISTENER, "127.0.0.1:9092")
          .text(
              "The addresses for clients and other brokers (--listen). The protocol is"
                  + " PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. Port 0 selects a free port.");
  public static final Setting<Endpoint> ADVERTISED_LISTENERS =
      KEYS.node("advertised.listeners", Addresses.LISTENER)
          .text(
              "The address given to clients and brokers (--advertise). Defaults to"
                  + " listeners; with 0.0.0.0, an address of the machine is advertised, and each"
                  + " client gets the one that it used.");
  public static final Setting<String> LOG_DIRS =
      KEYS.node("log.dirs", string("a single directory"), "dure-data")
          .text("The data directory (--data).");
  public static final Setting<List<String>> CLUSTER =
      KEYS.node("cluster", strings("comma-separated HOST:PORT or ID@HOST:PORT"))
          .text(
              "The founding brokers (--cluster), the same on each of them. By default, the"
                  + " broker runs alone.");
  public static final Setting<List<String>> JOIN =
      KEYS.node("join", strings("comma-separated HOST:PORT"))
          .text("Brokers of the running cluster to join (--join).");
  public static final Setting<List<InitialTopic>> CREATE_TOPICS =
      KEYS.node("create.topics", InitialTopic.LIST)
          .text("Topics to create at startup if missing. POLICY is the cleanup.policy.");
  public static final Setting<String> CREATE_USERS =
      KEYS.node("create.users", PASSWORD)
          .text("SCRAM users to create at startup if missing, as comma-separated NAME:PASSWORD.");
  public static final Setting<String> RACK =
      KEYS.node("broker.rack", string("any string")).text("This broker's rack.");
  public static final Setting<Optional<Endpoint>> CONSOLE =
      KEYS.node("console", Addresses.OR_OFF, "127.0.0.1:9080")
          .text(
              "The address of the console, /metrics and /health (--console). Without a host, it"
                  + " listens where the listeners do. If the default port is busy, one of the next 32 is used.");
  public static final Setting<List<PublicUrl>> CONSOLE_PUBLIC_URLS =
      KEYS.node("console.public.urls", PublicUrl.LIST)
          .text(
              "The URLs by which browsers reach the console through a proxy, such as"
                  + " https://example.com/kafka/.");
  public static final Setting<String> CONSOLE_WRITE =
      KEYS.node("console.write", choice("false", "local", "true"), "local")
          .text(
              "Allows changes through the console. With local, it must listen only on"
                  + " loopback, or users must log in over HTTPS.");
  public static final Setting<Boolean> CONSOLE_METRICS_LOGIN =
      KEYS.node("console.metrics.login", BOOLEAN, "true")
          .text("Requires a login for /metrics when the console does.");
  public static final Setting<Optional<Endpoint>> REGISTRY =
      KEYS.node("registry", Addresses.OR_OFF, "off")
          .text(
              "The address of the built-in schema registry's HTTP API (--registry). Without a host,"
                  + " it listens where the listeners do. An address that they do not cover is rejected.");
  public static final Setting<Boolean> REGISTRY_PRODUCE =
      KEYS.node("registry.produce.enable", BOOLEAN, "false")
          .text("Lets the registry's HTTP port write records, with POST /topics/NAME.");
  public static final Setting<String> SCHEMA_REGISTRY_URL =
      KEYS.node("schema.registry.url", PASSWORD)
          .text(
              "A comma-separated list of the URLs of a schema registry. If set, the console decodes"
                  + " records with it instead of the built-in registry. The value"
                  + " is never shown, because a URL can contain a password.");
  public static final Setting<String> SCHEMA_REGISTRY_USER_INFO =
      KEYS.node("schema.registry.basic.auth.user.info", PASSWORD)
          .text("The credentials for the schema registry, as USER:PASSWORD.");

  static {
    for (String key :
        List.of(
            "ssl.truststore.type",
            "ssl.truststore.location",
            "ssl.truststore.password",
            "ssl.truststore.certificates",
            "ssl.keystore.type",
            "ssl.keystore.location",
            "ssl.keystore.password",
            "ssl.keystore.key",
            "ssl.keystore.certificate.chain",
            "ssl.key.password",
            "ssl.endpoint.identification.algorithm")) {
      KEYS.node("schema.registry." + key, PASSWORD)
          .text("The client setting " + key + " for connections to the schema registry.");
    }
  }

  private NodeKeys() {}
}
