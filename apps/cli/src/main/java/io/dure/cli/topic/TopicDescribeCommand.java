package io.dure.cli.topic;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.OwnPermissions;
import io.dure.cli.client.PartitionStats;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.RestoringTopics;
import io.dure.cli.client.TopicGroups;
import io.dure.cli.client.TopicNames;
import io.dure.cli.terminal.DamageRemedy;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.config.TopicKeys;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import io.dure.text.PrintableText;
import io.dure.text.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure topic describe}: shows the partitions, overrides, and groups of topics. */
@Command(
    name = "describe",
    mixinStandardHelpOptions = true,
    description = "Show the replicas, offsets, size, write rate, settings, and groups of topics.")
final class TopicDescribeCommand implements Callable<Integer>, RequiredAccess.Known {
  private static final List<String> COLUMNS =
      List.of(
          "PARTITION",
          "LEADER",
          "REPLICAS",
          "OUT OF SYNC",
          "REASSIGNING",
          "START",
          "END",
          "SIZE",
          "RECORDS/S");

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", arity = "1..*", description = "Topics to describe.")
  List<String> names = List.of();

  @Mixin TopicNames selection = new TopicNames();

  /** The overrides by topic. Omits the topics whose settings could not be read. */
  private final Map<String, Map<String, String>> overrides = new HashMap<>();

  private DescribeTiers.Response tiers = new DescribeTiers.Response(Map.of());
  private List<String> restoring = List.of();

  @Override
  public RequiredAccess requiredAccess() {
    return RequiredAccess.to(cluster, AclOperation.DESCRIBE, ResourceType.TOPIC, names);
  }

  @Override
  public Integer call() throws Exception {
    Admin admin = cluster.connection().admin();
    try {
      names = selection.resolve(admin, names);
      List<TopicView> topics = TopicView.read(cluster, admin, names);
      readOverrides(admin);
      readTiers(topics);
      readRestoring(topics);
      TerminalOutput output = TerminalOutput.standard();
      if (cluster.json()) {
        output.line(Json.write(topics.stream().map(this::asMap).toList()));
        return 0;
      }
      List<TopicView> sorted =
          topics.stream().sorted(Comparator.comparing(TopicView::name)).toList();
      var rows = new ArrayList<List<Cell>>();
      sorted.forEach(
          topic -> topic.partitions().forEach(p -> rows.add(asRow(p, topic.statsOf(p)))));
      output.table(COLUMNS, rows);
      sorted.forEach(topic -> printSummary(topic, output));
      if (mayMissGroups()) {
        TerminalOutput.standardError()
            .line("groups that you may not describe are hidden; topic consumers lists the readers");
      }
      return 0;
    } finally {
      // Do not wait for requests to unresponsive brokers.
      admin.close(Duration.ZERO);
    }
  }

  private boolean mayMissGroups() throws InterruptedException {
    try {
      return cluster.settings().loginName().isPresent()
          && !OwnPermissions.missing(cluster, List.of(Item.onCluster(AclOperation.DESCRIBE)))
              .orElse(Set.of())
              .isEmpty();
    } catch (ExecutionException _) {
      return true;
    }
  }

  private void readOverrides(Admin admin) throws InterruptedException {
    var result =
        admin.describeConfigs(
            names.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList(),
            new DescribeConfigsOptions().timeoutMs(OptionalDetails.timeoutMs(cluster)));
    for (var each : result.values().entrySet()) {
      OptionalDetails.await(each.getValue())
          .ifPresent(config -> overrides.put(each.getKey().name(), overridesIn(config)));
    }
  }

  /** Sends no request if the settings show that no topic is tiered. */
  private void readTiers(List<TopicView> topics) throws InterruptedException {
    List<String> candidates =
        topics.stream()
            .filter(it -> !it.stats().isEmpty())
            .map(TopicView::name)
            .filter(name -> !overrides.containsKey(name) || isTiered(name))
            .toList();
    tiers = OptionalDetails.tiers(cluster, candidates);
  }

  /** Sends no request if all offsets are known. */
  private void readRestoring(List<TopicView> topics) throws InterruptedException {
    List<String> candidates =
        topics.stream()
            .filter(it -> !it.stats().isEmpty() && it.total(PartitionStats::end).isEmpty())
            .map(TopicView::name)
            .toList();
    restoring = RestoringTopics.among(cluster, candidates);
  }

  private boolean isTiered(String topic) {
    return tiers.topics().containsKey(topic)
        || TopicKeys.REMOTE_STORAGE_ENABLE.get(overrides.getOrDefault(topic, Map.of()));
  }

  private static Map<String, Object> tierFields(Optional<TierUsage> usage) {
    return object(
        "localBytes", usage.map(TierUsage::localBytes),
        "remoteBytes", usage.map(TierUsage::remoteBytes),
        "uploadLagMs", usage.flatMap(TierUsage::uploadLagMs),
        "tierProblem", usage.flatMap(TierUsage::problem));
  }

  private static Map<String, String> overridesIn(Config config) {
    Map<String, String> values = new TreeMap<>();
    for (ConfigEntry entry : config.entries()) {
      if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
          && entry.value() != null) {
        values.put(entry.name(), entry.value());
      }
    }
    return values;
  }

  private Map<String, Object> asMap(TopicView topic) {
    List<Map<String, Object>> partitions = ClusterView.partitionMaps(topic.partitions());
    for (int i = 0; i < partitions.size(); i++) {
      PartitionStats stats = topic.statsOf(topic.partitions().get(i));
      partitions
          .get(i)
          .putAll(
              object(
                  "start", stats.start(),
                  "end", stats.end(),
                  "bytes", stats.bytes(),
                  "recordsPerSecond", TopicView.perSecond(stats.recent())));
      if (isTiered(topic.name())) {
        TierUsage usage = tiers.of(topic.name()).get(topic.partitions().get(i).index());
        partitions.get(i).putAll(tierFields(Optional.ofNullable(usage)));
      }
    }
    Map<String, Object> map = object("name", topic.name(), "partitions", partitions);
    map.putAll(topic.summary());
    if (isTiered(topic.name())) {
      map.putAll(tierFields(tiers.total(topic.name(), partitions.size())));
    }
    if (restoring.contains(topic.name())) {
      map.put("restoring", true);
    }
    map.put("overrides", Optional.ofNullable(overrides.get(topic.name())));
    return map;
  }

  private static List<Cell> asRow(ClusterView.Partition p, PartitionStats stats) {
    return List.of(
        new Cell(p.topic() + "-" + p.index(), Style.NAME),
        p.leader().map(id -> Cell.of(id)).orElse(new Cell("none", Style.BAD)),
        Cell.of(p.replicas().toString()),
        p.isUnderReplicated()
            ? new Cell(p.outOfSync().toString(), Style.WARN)
            : new Cell("-", Style.DIM),
        p.isReassigning() ? Cell.of(p.moving()) : new Cell("-", Style.DIM),
        Cell.of(TopicView.text(stats.start())),
        Cell.of(TopicView.text(stats.end())),
        Cell.of(TopicView.sizeText(stats.bytes())),
        Cell.of(TopicView.rateText(stats.recent())));
  }

  private void printSummary(TopicView topic, TerminalOutput output) {
    output.blank();
    output.line(
        "%s  %s  records %s  size %s  records/s %s"
            .formatted(
                output.style(Style.BOLD, "topic " + topic.name()),
                Plural.count(topic.partitions().size(), "partition"),
                TopicView.text(topic.total(PartitionStats::records)),
                TopicView.sizeText(topic.total(PartitionStats::bytes)),
                TopicView.rateText(topic.total(PartitionStats::recent))));
    if (restoring.contains(topic.name())) {
      output.line(
          "  being restored from a backup, and unavailable until that is complete; see "
              + cluster.command("backup status"));
    }
    if (isTiered(topic.name())) {
      Optional<TierUsage> total = tiers.total(topic.name(), topic.partitions().size());
      output.line(
          "  tiered  local %s  remote %s  upload lag %s"
              .formatted(
                  TopicView.sizeText(total.map(TierUsage::localBytes)),
                  TopicView.sizeText(total.map(TierUsage::remoteBytes)),
                  total.flatMap(TierUsage::uploadLagMs).map(Units::formatDuration).orElse("-")));
      printTierProblems(topic.name(), output);
    }
    Map<String, String> settings = new TreeMap<>(overrides.getOrDefault(topic.name(), Map.of()));
    Optional.ofNullable(settings.remove(TopicKeys.DESCRIPTION.key()))
        .ifPresent(it -> output.line("  description " + PrintableText.escape(it)));
    if (!settings.isEmpty()) {
      output.line(
          settings.entrySet().stream()
              .map(it -> it.getKey() + "=" + Units.format(it.getKey(), it.getValue()))
              .collect(Collectors.joining(" ", "  settings ", "")));
    }
    for (TopicGroups.Group group : topic.groups()) {
      output.line("  group " + group.id() + "  lag " + group.lagText());
    }
    for (TopicGroups.Group queue : topic.queues()) {
      output.line("  queue " + queue.id() + "  lag " + queue.lagText());
    }
  }

  /** Prints each partition that has lost an object, and the first other failure. */
  private void printTierProblems(String topic, TerminalOutput output) {
    new TreeMap<>(tiers.of(topic))
        .forEach((index, usage) -> {
          if (usage.lost().isPresent()) {
            output.line("  tiered  partition %d: %s".formatted(index, usage.problem().orElse("")));
            output.line("          " + DamageRemedy.of(cluster.selectionOptions(), topic, index));
          }
        });
    tiers.of(topic).values().stream()
        .filter(it -> it.lost().isEmpty())
        .flatMap(it -> it.problem().stream())
        .findFirst()
        .ifPresent(it -> output.line("  tiered  failure in the last minute: " + it));
  }
}
