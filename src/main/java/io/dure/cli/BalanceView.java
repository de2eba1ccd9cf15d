package io.dure.cli;

import static io.dure.base.Json.object;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The state of the cluster's balancer. Brokers report it as read-only settings, so that Kafka's
 * Admin client can read it.
 *
 * @param bytes disk space of each broker's replicas; empty if not known yet
 * @param bytesPerSecond rate at which each broker receives records as leader; likewise
 */
public record BalanceView(
    boolean on,
    Map<Integer, String> brokers,
    Map<Integer, Long> bytes,
    Map<Integer, Long> bytesPerSecond,
    List<Change> plan,
    List<Change> moving) {
  /** The setting that lists the brokers that must not lead and get no new replicas. */
  public static final String DRAINED = "brokers.drained";

  /** The setting that lists the brokers from which all replicas are moved away. */
  public static final String DECOMMISSIONED = "brokers.decommissioned";

  public static final String BALANCE = "balance.enable";

  /** Kafka has no resource type for these, so the type is UNKNOWN. */
  private static final ConfigResource STATE = ours("balance.state");

  private static final ConfigResource PLAN = ours("balance.plan");
  private static final ConfigResource MOVING = ours("balance.moving");

  /** The resource of the settings for the whole cluster. */
  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  /** The current and the planned replicas of a partition, in order of preference. */
  public record Change(String partition, String from, String to, List<String> reasons) {
    Map<String, Object> asMap() {
      return object("partition", partition, "from", ids(from), "to", ids(to), "reasons", reasons);
    }

    private static List<Integer> ids(String text) {
      return Arrays.stream(text.split(",")).map(Integer::valueOf).toList();
    }

    /** Returns whether a broker gets a new replica. Otherwise only the order changes. */
    boolean copies() {
      return !ids(from).containsAll(ids(to));
    }
  }

  private static ConfigResource ours(String name) {
    return new ConfigResource(ConfigResource.Type.UNKNOWN, name);
  }

  public static BalanceView read(Admin admin) throws ExecutionException, InterruptedException {
    try {
      Map<ConfigResource, Config> told =
          admin
              .describeConfigs(
                  List.of(STATE, PLAN, MOVING),
                  new DescribeConfigsOptions().includeDocumentation(true))
              .all()
              .get();
      Map<Integer, String> brokers = new TreeMap<>();
      Map<Integer, Long> bytes = new TreeMap<>();
      Map<Integer, Long> bytesPerSecond = new TreeMap<>();
      boolean on = false;
      for (ConfigEntry entry : entries(told, STATE)) {
        if (entry.name().startsWith("broker.")) {
          brokers.put(Integer.valueOf(entry.name().substring(7)), entry.value());
        } else if (entry.name().startsWith("disk.")) {
          bytes.put(Integer.valueOf(entry.name().substring(5)), Long.valueOf(entry.value()));
        } else if (entry.name().startsWith("traffic.")) {
          bytesPerSecond.put(
              Integer.valueOf(entry.name().substring(8)), Long.valueOf(entry.value()));
        } else {
          on |= entry.value().equals("on");
        }
      }
      return new BalanceView(
          on,
          brokers,
          bytes,
          bytesPerSecond,
          changes(entries(told, PLAN)),
          changes(entries(told, MOVING)));
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof InvalidRequestException) {
        throw new CommandException("these brokers have no balancer: they are not Dure's");
      }
      throw failure;
    }
  }

  private static Collection<ConfigEntry> entries(
      Map<ConfigResource, Config> told, ConfigResource of) {
    Config config = told.get(of);
    return config == null ? List.of() : config.entries();
  }

  /** Parses the changes. Their names begin with a number that gives the order. */
  private static List<Change> changes(Collection<ConfigEntry> entries) {
    Map<String, Change> changes = new TreeMap<>();
    for (ConfigEntry entry : entries) {
      String[] lists = entry.value().split(" -> ", 2);
      List<String> reasons =
          Optional.ofNullable(entry.documentation())
              .filter(text -> !text.isEmpty())
              .map(text -> List.of(text.split("\n")))
              .orElse(List.of());
      String partition = entry.name().substring(entry.name().indexOf(' ') + 1);
      changes.put(entry.name(), new Change(partition, lists[0], lists[1], reasons));
    }
    return List.copyOf(changes.values());
  }

  /** Adds a broker to a setting that lists brokers, or removes it. */
  public static void list(Admin admin, String key, int broker, boolean add)
      throws ExecutionException, InterruptedException {
    alter(
        admin,
        new AlterConfigOp(
            new ConfigEntry(key, String.valueOf(broker)),
            add ? AlterConfigOp.OpType.APPEND : AlterConfigOp.OpType.SUBTRACT));
  }

  static void enable(Admin admin, boolean on) throws ExecutionException, InterruptedException {
    alter(
        admin,
        new AlterConfigOp(new ConfigEntry(BALANCE, String.valueOf(on)), AlterConfigOp.OpType.SET));
  }

  private static void alter(Admin admin, AlterConfigOp op)
      throws ExecutionException, InterruptedException {
    admin.incrementalAlterConfigs(Map.of(CLUSTER, List.of(op))).all().get();
  }

  Map<String, Object> asMap() {
    var states = new TreeMap<String, Object>();
    brokers.forEach((id, state) -> states.put(String.valueOf(id), state));
    return object(
        "balance",
        on ? "on" : "paused",
        "brokers",
        states,
        "moving",
        maps(moving),
        "plan",
        maps(plan));
  }

  private static List<Map<String, Object>> maps(List<Change> changes) {
    var maps = new ArrayList<Map<String, Object>>();
    changes.forEach(change -> maps.add(change.asMap()));
    return maps;
  }
}
