package io.dure.server;

import static io.dure.server.Setting.address;
import static io.dure.server.Setting.addressOrOff;
import static io.dure.server.Setting.choice;
import static io.dure.server.Setting.flag;
import static io.dure.server.Setting.list;
import static io.dure.server.Setting.number;
import static io.dure.server.Setting.numberOrNone;
import static io.dure.server.Setting.text;

import io.dure.base.Endpoint;
import io.dure.console.ConsoleSettings;
import io.dure.runtime.settings.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a broker: {@link #ALL} lists each one with its unit, range, default and text.
 * Names are Kafka's where the meaning is Kafka's. {@link UnusedSettings} reports any other key.
 */
final class Settings {
  private static final String RACK_AWARE_SELECTOR =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";

  static final Setting<Integer> NODE_ID =
      number(
          "node.id",
          "",
          0,
          Integer.MAX_VALUE,
          1,
          "This node's number in its cluster (--node). Kept in the data folder once given.");
  static final Setting<Endpoint> LISTENERS =
      address(
          "listeners",
          "127.0.0.1:9092",
          "Where this node listens, for clients and for the other nodes (--listen), as"
              + " PLAINTEXT://, SSL:// (TLS), SASL_PLAINTEXT:// (logins) or SASL_SSL:// (both)."
              + " Port 0 takes any free one.");
  static final Setting<Endpoint> ADVERTISED_LISTENERS =
      address(
          "advertised.listeners",
          "",
          "The address that clients and other nodes are told to use (--advertise). Not given: as"
              + " listeners; of 0.0.0.0 an own address of the machine, and a client stays with the"
              + " one it came by.");
  static final Setting<String> LOG_DIRS =
      new Setting<>(
          "log.dirs",
          Setting.Type.STRING,
          "",
          "one folder",
          "dure-data",
          "Where this node keeps all it stores (--data).",
          Settings::readFolder);
  static final Setting<List<String>> CLUSTER =
      list(
          "cluster",
          "HOST:PORT or ID@HOST:PORT, with commas",
          "The founding members, the same list on each of them (--cluster). Without it a node is a"
              + " cluster of its own.");
  static final Setting<List<String>> JOIN =
      list(
          "join",
          "HOST:PORT, with commas",
          "Members of a running cluster that this node joins (--join).");
  static final Setting<String> RACK =
      text("broker.rack", "any text", "", "Where this node stands; told to clients.");

  static final Setting<Optional<Endpoint>> CONSOLE =
      addressOrOff(
          "console",
          "127.0.0.1:9080",
          "Where the console, /metrics and /health are served (--console). When it is not given and"
              + " another program has that port, one of the next 32 is taken.");
  static final Setting<ConsoleSettings.Write> CONSOLE_WRITE =
      choice(
          "console.write",
          Map.of(
              "local", ConsoleSettings.Write.LOCAL,
              "true", ConsoleSettings.Write.ALWAYS,
              "false", ConsoleSettings.Write.NEVER),
          "local",
          "Whether the console may write records, create topics and delete them; local: where only"
              + " this machine reaches it, or users log in by HTTPS.");
  static final Setting<Boolean> CONSOLE_METRICS_LOGIN =
      flag(
          "console.metrics.login",
          true,
          "Whether /metrics asks for a login where the console does; false leaves it open to"
              + " everybody.");
  static final Setting<Boolean> AUTO_CREATE_TOPICS =
      flag(
          "auto.create.topics.enable",
          true,
          "Whether a topic is created when a client asks for one that does not exist.");
  static final Setting<Boolean> DELETE_TOPICS =
      flag(
          "delete.topic.enable",
          true,
          "Whether who asks this node may delete topics; to forbid it, set it on every node.");
  static final Setting<Integer> NUM_PARTITIONS =
      number(
          "num.partitions",
          "",
          1,
          10_000,
          1,
          "Partitions of a topic that is created without saying how many.");
  static final Setting<Integer> DEFAULT_REPLICATION_FACTOR =
      number(
          "default.replication.factor",
          "",
          1,
          100,
          3,
          "Replicas of a topic that is created without saying how many; as many as there are"
              + " brokers when there are fewer. The cluster's own topics have three at least.");
  static final Setting<Integer> MIN_INSYNC_REPLICAS =
      number(
          "min.insync.replicas",
          "",
          1,
          100,
          1,
          "A record is acknowledged when a majority of its replicas hold it on disk, or so many if"
              + " that is more.");
  static final Setting<Integer> MESSAGE_MAX_BYTES =
      number(
          "message.max.bytes",
          "bytes",
          1_024,
          100 << 20,
          1_048_588,
          "The largest batch a producer may send.");
  static final Setting<Integer> SEGMENT_BYTES =
      number(
          "log.segment.bytes",
          "bytes",
          1 << 20,
          1 << 30,
          1 << 30,
          "A partition's segment file is followed by a new one at this size.");
  static final Setting<Integer> FETCH_MAX_BYTES =
      number(
          "fetch.max.bytes",
          "bytes",
          1_024,
          Integer.MAX_VALUE,
          55 << 20,
          "The most that one answer to a consumer holds; more than 1 GiB counts as that.");
  static final Setting<Boolean> READ_NEARBY =
      new Setting<>(
          "replica.selector.class",
          Setting.Type.CLASS,
          "",
          RACK_AWARE_SELECTOR + " or nothing",
          "",
          "Not given, consumers read from leaders only. With Kafka's rack-aware selector one that"
              + " says where it stands (client.rack) reads from a follower in its rack"
              + " (broker.rack) that keeps up. To be the same on every node.",
          Settings::readSelector);
  static final Setting<Integer> FETCH_SESSIONS =
      number(
          "max.incremental.fetch.session.cache.slots",
          "",
          0,
          100_000,
          1_000,
          "Incremental fetch sessions kept per event loop.");
  static final Setting<Integer> REQUEST_MAX_BYTES =
      number(
          "socket.request.max.bytes",
          "bytes",
          1_024,
          // the batches of a request must fit into one frame between brokers
          100 << 20,
          100 << 20,
          "The largest request; a connection that announces more is closed.");
  static final Setting<Long> QUEUED_REQUEST_BYTES =
      numberOrNone(
          "queued.max.request.bytes",
          "bytes",
          1L << 20,
          1L << 40,
          -1,
          -1,
          "Memory for the requests of all clients that are being read or processed; further"
              + " requests wait in their sockets, and a larger one is served alone. -1: 15 % of the"
              + " heap.");
  static final Setting<Integer> TELEMETRY_MAX_BYTES =
      number(
          "telemetry.max.bytes",
          "bytes",
          1,
          16 << 20,
          1 << 20,
          "The most that a client may push of its metrics at once.");
  static final Setting<Long> CONNECTIONS_MAX_IDLE_MS =
      numberOrNone(
          "connections.max.idle.ms",
          "ms",
          1_000L,
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          600_000L,
          "A client's connection is closed after so long without traffic; -1: never.");
  static final Setting<Integer> MAX_CONNECTIONS =
      number(
          "max.connections",
          "",
          1,
          Integer.MAX_VALUE,
          10_000,
          "Connections at a time; further ones are closed at once. Never more than two thirds of"
              + " the files that the process may have open (ulimit -n).");
  static final Setting<Long> PEER_QUEUE_BYTES =
      number(
          "peer.queue.max.bytes",
          "bytes",
          1L << 20,
          1L << 32,
          32L << 20,
          "Waiting to be sent to one other node; what comes beyond is dropped and sent again"
              + " later.");
  static final Setting<Long> DISK_RESERVE_BYTES =
      number(
          "disk.reserve.bytes",
          "bytes",
          -1L,
          1L << 50,
          -1L,
          "Left free on the data folder's volume: with less, producers' records are refused until"
              + " there is room again. -1: 1 GiB, or a twentieth of a smaller volume.");
  static final Setting<Long> WAITING_BYTES =
      number(
          "produce.waiting.max.bytes",
          "bytes",
          1L << 20,
          1L << 40,
          128L << 20,
          "Appended by this node as leader and not yet on a majority, per event loop; more is"
              + " refused for now.");
  static final Setting<Integer> SNAPSHOT_RECORDS =
      number(
          "metadata.snapshot.max.records",
          "",
          100,
          10_000_000,
          20_000,
          "A snapshot of the metadata is written after so many changes.");
  static final Setting<Long> RETENTION_CHECK_MS =
      number(
          "log.retention.check.interval.ms",
          "ms",
          1L,
          Long.MAX_VALUE,
          300_000L,
          "How often a partition is looked at for records that its retention does not keep.");
  static final Setting<Long> COMPACTION_CHECK_MS =
      number(
          "log.cleaner.backoff.ms",
          "ms",
          1L,
          Long.MAX_VALUE,
          15_000L,
          "How often a node looks for a partition to compact.");
  static final Setting<Long> SCRUB_INTERVAL_MS =
      number(
          "log.scrub.interval.ms",
          "ms",
          0L,
          Long.MAX_VALUE / 2,
          NodeSettings.SCRUB_EVERY_MS,
          "Within so long a node reads again all that it stores, and soon after a start what it"
              + " found there,"
              + " to find and mend what its disk has damaged; 0: never.");
  static final Setting<Long> UNCLEAN_RESTART_WAIT_MS =
      number(
          "unclean.restart.wait.ms",
          "ms",
          0L,
          Long.MAX_VALUE / 2,
          NodeSettings.UNCLEAN_RESTART_WAIT_MS,
          "How long an election waits for a missing replica if only a bare majority has responded"
              + " and one of them was restarted after an unclean stop, so that it may have lost"
              + " acknowledged records. Applies to partitions and to the metadata quorum; 0"
              + " disables the wait.");
  static final Setting<Boolean> BALANCE =
      flag(
          "balance.enable",
          true,
          "Whether copies and leaders are moved without being asked for: onto new brokers, off"
              + " those that leave or died.");
  static final Setting<Long> BALANCE_GRACE_MS =
      number(
          "balance.grace.ms",
          "ms",
          1_000L,
          Long.MAX_VALUE,
          600_000L,
          "How long a broker may be dead before its copies are made anew on others.");
  static final Setting<Integer> BALANCE_MOVES =
      number(
          "balance.moves.per.broker",
          "",
          1,
          1_000,
          4,
          "Copies that the balancer has made on one broker, or by one, at a time.");
  static final Setting<Integer> LOOPS =
      number(
          "num.network.threads",
          "",
          1,
          1_024,
          Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
          "Event loops; each owns a share of the connections and of the partitions.");

  static final List<Setting<?>> ALL =
      List.of(
          NODE_ID,
          LISTENERS,
          ADVERTISED_LISTENERS,
          LOG_DIRS,
          CLUSTER,
          JOIN,
          InitialTopics.SETTING,
          InitialUsers.SETTING,
          SecureSettings.SECURE,
          SecureSettings.JOIN_TOKEN,
          SecureSettings.HOSTS,
          RACK,
          CONSOLE,
          CONSOLE_WRITE,
          CONSOLE_METRICS_LOGIN,
          AUTO_CREATE_TOPICS,
          DELETE_TOPICS,
          NUM_PARTITIONS,
          DEFAULT_REPLICATION_FACTOR,
          MIN_INSYNC_REPLICAS,
          MESSAGE_MAX_BYTES,
          SEGMENT_BYTES,
          FETCH_MAX_BYTES,
          READ_NEARBY,
          FETCH_SESSIONS,
          GroupServerSettings.OFFSETS_PARTITIONS,
          GroupServerSettings.OFFSET_METADATA_MAX,
          GroupServerSettings.OFFSETS_RETENTION_MINUTES,
          GroupServerSettings.OFFSETS_RETENTION_CHECK_MS,
          TransactionServerSettings.TRANSACTION_PARTITIONS,
          TransactionServerSettings.TRANSACTION_MAX_TIMEOUT_MS,
          TransactionServerSettings.PRODUCER_ID_EXPIRATION_MS,
          TransactionServerSettings.TRANSACTIONAL_ID_EXPIRATION_MS,
          TransactionServerSettings.TRANSACTIONAL_ID_CHECK_MS,
          GroupServerSettings.GROUP_MIN_SESSION_MS,
          GroupServerSettings.GROUP_MAX_SESSION_MS,
          GroupServerSettings.GROUP_INITIAL_DELAY_MS,
          GroupServerSettings.GROUP_MAX_SIZE,
          GroupServerSettings.CONSUMER_SESSION_MS,
          GroupServerSettings.CONSUMER_MIN_SESSION_MS,
          GroupServerSettings.CONSUMER_MAX_SESSION_MS,
          GroupServerSettings.CONSUMER_HEARTBEAT_MS,
          GroupServerSettings.CONSUMER_MIN_HEARTBEAT_MS,
          GroupServerSettings.CONSUMER_MAX_HEARTBEAT_MS,
          GroupServerSettings.CONSUMER_MAX_SIZE,
          GroupServerSettings.CONSUMER_ASSIGNORS,
          GroupServerSettings.CONSUMER_ASSIGNMENT_INTERVAL_MS,
          GroupServerSettings.CONSUMER_MIGRATION,
          REQUEST_MAX_BYTES,
          QUEUED_REQUEST_BYTES,
          TELEMETRY_MAX_BYTES,
          CONNECTIONS_MAX_IDLE_MS,
          MAX_CONNECTIONS,
          PEER_QUEUE_BYTES,
          DISK_RESERVE_BYTES,
          WAITING_BYTES,
          SNAPSHOT_RECORDS,
          RETENTION_CHECK_MS,
          COMPACTION_CHECK_MS,
          SCRUB_INTERVAL_MS,
          UNCLEAN_RESTART_WAIT_MS,
          BALANCE,
          BALANCE_GRACE_MS,
          BALANCE_MOVES,
          LOOPS,
          QuotaServerSettings.SAMPLES,
          QuotaServerSettings.SAMPLE_SECONDS,
          AuthorizerServerSettings.AUTHORIZER,
          AuthorizerServerSettings.SUPER_USERS,
          AuthorizerServerSettings.ALLOW_EVERYONE,
          TlsServerSettings.KEYSTORE_LOCATION,
          TlsServerSettings.KEYSTORE_TYPE,
          TlsServerSettings.KEYSTORE_PASSWORD,
          TlsServerSettings.KEY_PASSWORD,
          TlsServerSettings.KEYSTORE_KEY,
          TlsServerSettings.KEYSTORE_CHAIN,
          TlsServerSettings.TRUSTSTORE_LOCATION,
          TlsServerSettings.TRUSTSTORE_TYPE,
          TlsServerSettings.TRUSTSTORE_PASSWORD,
          TlsServerSettings.TRUSTSTORE_CERTIFICATES,
          TlsServerSettings.CLIENT_AUTH,
          TlsServerSettings.PROTOCOL,
          TlsServerSettings.ENABLED_PROTOCOLS,
          TlsServerSettings.CIPHER_SUITES,
          TlsServerSettings.ENDPOINT_IDENTIFICATION,
          TlsServerSettings.PRINCIPAL_RULES,
          TlsServerSettings.ALLOW_PLAINTEXT,
          LoginServerSettings.ENABLED_MECHANISMS,
          LoginServerSettings.MECHANISM_BETWEEN_BROKERS,
          LoginServerSettings.JAAS,
          LoginServerSettings.MAX_SESSION_MS,
          LoginServerSettings.MAX_RECEIVE_BYTES,
          LoginServerSettings.FAILURE_DELAY_MS,
          TokenServerSettings.KEYS_URL,
          TokenServerSettings.ISSUER,
          TokenServerSettings.AUDIENCE,
          TokenServerSettings.USER_CLAIM,
          TokenServerSettings.SCOPE_CLAIM,
          TokenServerSettings.CLOCK_SKEW_S,
          TokenServerSettings.REFRESH_MS,
          TokenServerSettings.RETRY_MS,
          TokenServerSettings.MAX_RETRY_MS);

  private Settings() {}

  /**
   * Refuses a list of folders. A single existing folder may have a comma in its name: earlier
   * releases allowed it.
   */
  private static String readFolder(String value) throws ConfigException {
    String folder = value.strip();
    if (folder.contains(",") && !Files.isDirectory(Path.of(folder))) {
      throw new ConfigException(
          "a node keeps its data in one folder; for several disks make them one volume, or start a"
              + " node on each");
    }
    return folder;
  }

  private static Boolean readSelector(String value) throws ConfigException {
    if (!value.isBlank() && !value.trim().equals(RACK_AWARE_SELECTOR)) {
      throw new ConfigException("classes of one's own are not loaded");
    }
    return !value.isBlank();
  }
}
