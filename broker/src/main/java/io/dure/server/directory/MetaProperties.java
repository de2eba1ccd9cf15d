package io.dure.server.directory;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The identity of the broker that a data folder belongs to, stored in {@code meta.properties}. The
 * file has Kafka's name, and Kafka's keys where they exist.
 *
 * @param cluster empty until the cluster is formed
 * @param voters of the metadata quorum; empty until they are known
 * @param members addresses of the other brokers, for the next start
 * @param version of the data directory's format: 2 once it may hold files of storage version 2, so
 *     that earlier releases reject it
 * @param controllerOnly whether the node has run with {@code process.roles=controller} since the
 *     directory was created. Earlier releases ignore this key and place replicas on such a node.
 */
public record MetaProperties(
    NodeId node,
    Optional<UUID> cluster,
    List<NodeId> voters,
    List<String> members,
    int version,
    boolean controllerOnly) {
  public static final String NAME = "meta.properties";
  static final String FRESH = "meta.properties.new";
  private static final List<String> VERSIONS = List.of("1", "2");
  private static final int MAX_BYTES = 1 << 20;

  public MetaProperties {
    voters = List.copyOf(voters);
    members = List.copyOf(members);
  }

  /** The identity of a data directory of version 1, which every release reads. */
  public MetaProperties(
      NodeId node, Optional<UUID> cluster, List<NodeId> voters, List<String> members) {
    this(node, cluster, voters, members, 1, false);
  }

  /**
   * Reads the file; empty if there is none.
   *
   * @param path of the folder, for messages
   * @throws ConfigException if the file has another format or is damaged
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
        "%s in the data folder %s is damaged (%s); bring it back from a copy, or choose another folder with --data"
            .formatted(NAME, path, e.getMessage()));
  }

  /**
   * Refuses the file of an Apache Kafka, which has a cluster id and no voters, and other versions.
   */
  private static void checkFormat(Properties properties, String path) throws ConfigException {
    String version = properties.getProperty("version", "none");
    if (!properties.containsKey("voters") && properties.containsKey("cluster.id")) {
      throw new ConfigException(
          "the data folder %s is Apache Kafka's (cluster %s, node %s), which Dure cannot go on with; choose another folder with --data and copy the topics through clients"
              .formatted(
                  path,
                  properties.getProperty("cluster.id"),
                  properties.getProperty("node.id", properties.getProperty("broker.id", "?"))));
    }
    if (!VERSIONS.contains(version)) {
      throw new ConfigException(
          "the data folder %s is of format %s, but this release reads format %s; start the release that wrote it, or choose another folder with --data"
              .formatted(path, version, String.join(" or ", VERSIONS)));
    }
  }

  private static MetaProperties parse(Properties properties) {
    String node = properties.getProperty("node.id");
    if (node == null) {
      throw new IllegalArgumentException("it names no node.id");
    }
    List<NodeId> voters = new ArrayList<>();
    for (String id : items(properties, "voters")) {
      voters.add(new NodeId(Integer.parseInt(id)));
    }
    String cluster = properties.getProperty("cluster.id", "");
    return new MetaProperties(
        new NodeId(Integer.parseInt(node)),
        cluster.isEmpty() ? Optional.empty() : Optional.of(UUID.fromString(cluster)),
        voters,
        items(properties, "members"),
        Integer.parseInt(properties.getProperty("version")),
        "controller".equals(properties.getProperty("process.roles")));
  }

  private static List<String> items(Properties properties, String key) {
    String value = properties.getProperty(key, "");
    return value.isEmpty() ? List.of() : List.of(value.split(","));
  }

  /** Replaces the file atomically; durable on return. */
  public void write(Disk disk) {
    String text =
        "version=%d\nnode.id=%d\ncluster.id=%s\nvoters=%s\nmembers=%s\n%s"
            .formatted(
                version,
                node.value(),
                cluster.map(UUID::toString).orElse(""),
                voters.stream().map(id -> "" + id.value()).collect(Collectors.joining(",")),
                String.join(",", members),
                controllerOnly ? "process.roles=controller\n" : "");
    disk.delete(FRESH);
    try (DiskFile file = disk.open(FRESH)) {
      file.write(0, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
      file.flush();
    }
    disk.rename(FRESH, NAME);
    disk.flushFolder("");
  }

  public MetaProperties withVoters(List<NodeId> known) {
    return new MetaProperties(node, cluster, known, members, version, controllerOnly);
  }

  public MetaProperties withCluster(UUID id) {
    return new MetaProperties(node, Optional.of(id), voters, members, version, controllerOnly);
  }

  public MetaProperties withMembers(List<String> addresses) {
    return new MetaProperties(node, cluster, voters, addresses, version, controllerOnly);
  }

  public MetaProperties upgraded() {
    return new MetaProperties(node, cluster, voters, members, 2, controllerOnly);
  }

  public MetaProperties withControllerOnly(boolean only) {
    return new MetaProperties(node, cluster, voters, members, version, only);
  }
}
