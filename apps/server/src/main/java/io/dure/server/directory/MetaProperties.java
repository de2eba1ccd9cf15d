package io.dure.server.directory;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.runtime.storage.AppendFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The identity of the broker that a data directory belongs to, stored in {@code meta.properties}.
 * The file uses Kafka's file name, and Kafka's keys where they exist.
 *
 * @param cluster empty until the cluster is formed
 * @param voters the voters of the metadata quorum; empty until they are known
 * @param members the addresses of the other brokers, for the next startup
 * @param memberIds the IDs of {@code members}, in the same order; empty if they are unknown, as
 *     after an earlier release has written the file
 * @param controllerOnly whether the node has run with {@code process.roles=controller} since the
 *     directory was created. Earlier releases ignore this key and place replicas on such a node.
 */
public record MetaProperties(
    NodeId node,
    Optional<UUID> cluster,
    List<NodeId> voters,
    List<String> members,
    List<NodeId> memberIds,
    boolean controllerOnly) {
  public static final String NAME = "meta.properties";
  static final String TEMP_NAME = "meta.properties.new";
  private static final List<String> VERSIONS = List.of("1", "2");
  private static final int MAX_BYTES = 1 << 20;

  public MetaProperties {
    voters = List.copyOf(voters);
    members = List.copyOf(members);
    memberIds = memberIds.size() == members.size() ? List.copyOf(memberIds) : List.of();
  }

  /** Creates the identity of a new data directory. */
  public MetaProperties(
      NodeId node, Optional<UUID> cluster, List<NodeId> voters, List<String> members) {
    this(node, cluster, voters, members, List.of(), false);
  }

  /**
   * Reads the file, or returns empty if it does not exist.
   *
   * @param path the path of the directory, for messages
   * @throws ConfigException if the file has an unsupported format or is damaged
   */
  public static Optional<MetaProperties> read(Disk disk, String path) throws ConfigException {
    if (!disk.exists(NAME)) {
      return Optional.empty();
    }
    var properties = new Properties();
    try (DiskFile file = disk.open(NAME)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
      file.read(0, bytes);
      properties.load(new StringReader(StandardCharsets.UTF_8.decode(bytes.flip()).toString()));
    } catch (IOException | IllegalArgumentException e) {
      throw damaged(path, e);
    }
    checkFormat(properties, path);
    try {
      return Optional.of(parse(properties));
    } catch (RuntimeException e) {
      throw damaged(path, e);
    }
  }

  private static ConfigException damaged(String path, Exception e) {
    return new ConfigException(
        ("%s in the data directory %s is damaged (%s); restore it from a backup, or choose"
                + " another directory with --data")
            .formatted(
                NAME,
                path,
                e instanceof NumberFormatException
                    ? "a broker ID is not a number"
                    : e.getMessage()));
  }

  /**
   * Rejects unsupported versions, and Apache Kafka's file, which has a cluster ID but no voters.
   */
  private static void checkFormat(Properties properties, String path) throws ConfigException {
    String version = properties.getProperty("version", "none");
    if (!properties.containsKey("voters") && properties.containsKey("cluster.id")) {
      throw new ConfigException(
          ("the data directory %s was written by Apache Kafka (cluster %s, broker %s), and"
                  + " Dure cannot read it; choose another directory with --data and copy the topics"
                  + " with Kafka clients")
              .formatted(
                  path,
                  properties.getProperty("cluster.id"),
                  properties.getProperty("node.id", properties.getProperty("broker.id", "?"))));
    }
    if (!VERSIONS.contains(version)) {
      throw new ConfigException(
          ("the data directory %s has format version %s, but this release supports version %s;"
                  + " start the release that wrote it, or choose another directory with --data")
              .formatted(path, version, String.join(" or ", VERSIONS)));
    }
  }

  private static MetaProperties parse(Properties properties) {
    String node = properties.getProperty("node.id");
    if (node == null) {
      throw new IllegalArgumentException("node.id is missing");
    }
    String cluster = properties.getProperty("cluster.id", "");
    return new MetaProperties(
        new NodeId(Integer.parseInt(node)),
        cluster.isEmpty() ? Optional.empty() : Optional.of(UUID.fromString(cluster)),
        ids(properties, "voters"),
        items(properties, "members"),
        ids(properties, "member.ids"),
        "controller".equals(properties.getProperty("process.roles")));
  }

  private static List<NodeId> ids(Properties properties, String key) {
    return items(properties, key).stream().map(id -> new NodeId(Integer.parseInt(id))).toList();
  }

  private static String text(List<NodeId> ids) {
    return ids.stream().map(id -> "" + id.value()).collect(Collectors.joining(","));
  }

  private static List<String> items(Properties properties, String key) {
    String value = properties.getProperty(key, "");
    return value.isEmpty() ? List.of() : List.of(value.split(","));
  }

  /** Replaces the file atomically. The change is durable on return. */
  public void write(Disk disk) {
    String text =
        "version=2\nnode.id=%d\ncluster.id=%s\nvoters=%s\nmembers=%s\nmember.ids=%s\n%s"
            .formatted(
                node.value(),
                cluster.map(UUID::toString).orElse(""),
                text(voters),
                String.join(",", members),
                text(memberIds),
                controllerOnly ? "process.roles=controller\n" : "");
    disk.delete(TEMP_NAME);
    try (DiskFile file = disk.open(TEMP_NAME)) {
      file.write(0, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
      file.flush();
    }
    disk.rename(TEMP_NAME, NAME);
    disk.flushDirectory("");
  }

  /**
   * Rewrites a file of version 1. Must precede the conversion of {@code replica-states}, so that
   * releases that cannot read its result reject the directory.
   */
  public void convert(Disk disk) {
    if (!StandardCharsets.UTF_8
        .decode(AppendFile.contents(disk, NAME))
        .toString()
        .startsWith("version=2\n")) {
      write(disk);
    }
  }

  public MetaProperties withVoters(List<NodeId> known) {
    return new MetaProperties(node, cluster, known, members, memberIds, controllerOnly);
  }

  public MetaProperties withCluster(UUID id) {
    return new MetaProperties(node, Optional.of(id), voters, members, memberIds, controllerOnly);
  }

  public MetaProperties withMembers(Map<NodeId, Endpoint> others) {
    List<NodeId> ids = others.keySet().stream().sorted().toList();
    List<String> addresses = ids.stream().map(id -> String.valueOf(others.get(id))).toList();
    return new MetaProperties(node, cluster, voters, addresses, ids, controllerOnly);
  }

  /** Returns the addresses of the other brokers whose IDs are known. */
  public Map<NodeId, String> membersById() {
    return IntStream.range(0, memberIds.size())
        .boxed()
        .collect(Collectors.toMap(memberIds::get, members::get, (first, _) -> first));
  }

  /** Returns whether the directory belongs to a cluster that has had other brokers. */
  public boolean hasPeers() {
    return cluster.isPresent() && !(members.isEmpty() && voters.equals(List.of(node)));
  }

  public MetaProperties withControllerOnly(boolean only) {
    return new MetaProperties(node, cluster, voters, members, memberIds, only);
  }
}
