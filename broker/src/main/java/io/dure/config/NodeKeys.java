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
          .text(
              "This node's number in its cluster (--node). Kept in the data folder once"
                  + " given.");
  public static final Setting<Endpoint> LISTENERS =
      KEYS.node("listeners", Addresses.LISTENER, "127.0.0.1:9092")
          .text(
              "Where this node listens, for clients and for the other nodes (--listen), as"
                  + " PLAINTEXT://, SSL:// (TLS), SASL_PLAINTEXT:// (logins) or SASL_SSL://"
                  + " (both). Port 0 takes any free one.");
  public static final Setting<Endpoint> ADVERTISED_LISTENERS =
      KEYS.node("advertised.listeners", Addresses.LISTENER)
          .text(
              "The address that clients and other nodes are told to use (--advertise). Not"
                  + " given: as listeners; of 0.0.0.0 an own address of the machine, and a client"
                  + " stays with the one it came by.");
  public static final Setting<String> LOG_DIRS =
      KEYS.node("log.dirs", string("one folder"), "dure-data")
          .text("Where this node keeps all it stores (--data).");
  public static final Setting<List<String>> CLUSTER =
      KEYS.node("cluster", strings("HOST:PORT or ID@HOST:PORT, with commas"))
          .text(
              "The founding members, the same list on each of them (--cluster). Without it a"
                  + " node is a cluster of its own.");
  public static final Setting<List<String>> JOIN =
      KEYS.node("join", strings("HOST:PORT, with commas"))
          .text("Members of a running cluster that this node joins (--join).");
  public static final Setting<List<InitialTopic>> CREATE_TOPICS =
      KEYS.node("create.topics", InitialTopic.LIST)
          .text(
              "Topics that the broker creates at each start, unless they exist. POLICY is the"
                  + " topic's cleanup.policy.");
  public static final Setting<String> CREATE_USERS =
      KEYS.node("create.users", PASSWORD)
          .text(
              "SCRAM users that the broker creates at each start, unless they exist:"
                  + " NAME:PASSWORD, with commas.");
  public static final Setting<String> RACK =
      KEYS.node("broker.rack", string("any text")).text("Where this node stands; told to clients.");
  public static final Setting<Optional<Endpoint>> CONSOLE =
      KEYS.node("console", Addresses.OR_OFF, "127.0.0.1:9080")
          .text(
              "Where the console, /metrics and /health are served (--console). When it is not"
                  + " given and another program has that port, one of the next 32 is taken.");
  public static final Setting<String> CONSOLE_WRITE =
      KEYS.node("console.write", choice("false", "local", "true"), "local")
          .text(
              "Whether the console may write records, create topics and delete them; local:"
                  + " where only this machine reaches it, or users log in by HTTPS.");
  public static final Setting<Boolean> CONSOLE_METRICS_LOGIN =
      KEYS.node("console.metrics.login", BOOLEAN, "true")
          .text(
              "Whether /metrics asks for a login where the console does; false leaves it open"
                  + " to everybody.");

  private NodeKeys() {}
}
