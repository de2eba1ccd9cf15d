package io.dure.cli.files;

import io.dure.cli.client.ClusterView;
import io.dure.cli.client.OptionalDetails;
import io.dure.config.TopicKeys;
import io.dure.metadata.team.PlannedTopic;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TopicRule;
import io.dure.metadata.team.TopicShape;
import io.dure.rpc.TeamReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Checks the changes of topics against the teams as they will be. A validate-only request cannot do
 * that: it sees neither a team that the same plan changes, nor the partitions of other requests.
 */
final class TeamRules {
  private static final String PARTITIONS = "partitions";
  private static final String REPLICAS = "replicas";

  private TeamRules() {}

  static void check(Plan plan, TeamComparison teams, TopicSection section, TopicComparison topics)
      throws ExecutionException, InterruptedException {
    // The controller would add settings to a dead-letter topic that its declaration lacks.
    boolean needsDefaults =
        !teams.changes.isEmpty()
            || topics.changes.stream()
                .anyMatch(it ->
                    it.name.startsWith(Team.DEAD_LETTERS)
                        && Ownership.isOfTeam(it.name, teams.after.values()));
    Map<String, String> defaults = needsDefaults ? defaults(plan.state) : Map.of();
    for (Team team : teams.after.values()) {
      TeamReport report = teams.before.get(team.name());
      int partitions = report != null ? report.partitions() : count(plan.state, team);
      for (Change change : topics.changes) {
        if (!team.ownsTopic(change.name)) {
          continue;
        }
        TopicSection.Declared wanted = Objects.requireNonNull(section.declared.get(change.name));
        Map<String, String> before = new HashMap<>(defaults);
        Map<String, String> after = new HashMap<>(defaults);
        Optional<ClusterState.Topic> actual = Optional.ofNullable(topics.existing.get(change.name));
        actual.ifPresent(it -> {
          var counts = Map.of(PARTITIONS, "" + it.partitions(), REPLICAS, "" + it.replicas());
          before.putAll(it.settings());
          before.putAll(counts);
          after.putAll(wanted.isComplete() ? counts : before);
        });
        after.putAll(wanted.settings());
        wanted.partitions().ifPresent(it -> after.put(PARTITIONS, it.toString()));
        wanted.replicas().ifPresent(it -> after.put(REPLICAS, it.toString()));
        if (!wanted.settings().containsKey(TopicKeys.MIN_INSYNC_REPLICAS.key())) {
          after.replace(REPLICAS, "2", "3");
        }
        if (actual.isEmpty() && !wanted.isComplete()) {
          after.putAll(team.settingsOfNewTopic(wanted.settings(), it -> shape(after, it)));
        }
        // The controller checks the rules for which a default is unknown here.
        List<TopicRule> known =
            team.rules().stream()
                .filter(it ->
                    after.containsKey(it.key())
                        && (actual.isEmpty() || before.containsKey(it.key())))
                .toList();
        new Team(team.name(), team.prefix(), known, team.limits())
            .rejection(change.name, actual.map(_ -> topic(before).shape()), topic(after).shape())
            .ifPresent(change::reject);
        int added =
            topic(after).partitions() - actual.map(ClusterState.Topic::partitions).orElse(0);
        team.partitionRejection(partitions, added).ifPresent(change::reject);
        partitions += change.obstacles.isEmpty() ? added : 0;
        change.hasNewPolicy = teams.changes.containsKey(team.name());
      }
    }
  }

  private static TopicShape shape(Map<String, String> values, Map<String, String> overrides) {
    var all = new HashMap<>(values);
    all.putAll(overrides);
    return topic(all).shape();
  }

  private static PlannedTopic topic(Map<String, String> values) {
    return new PlannedTopic(
        Integer.parseInt(values.getOrDefault(PARTITIONS, "1")),
        Integer.parseInt(values.getOrDefault(REPLICAS, "1")),
        values);
  }

  private static int count(ClusterState state, Team team)
      throws ExecutionException, InterruptedException {
    return ClusterView.partitions(
            state.admin, state.topicNames().stream().filter(team::ownsTopic).toList())
        .size();
  }

  /** Returns what a topic without any values would get; nothing if the user may not ask. */
  private static Map<String, String> defaults(ClusterState state)
      throws ExecutionException, InterruptedException {
    var defaults = new HashMap<String, String>();
    // No team's prefix can start with an underscore.
    String name = "_" + ClusterState.PROBE;
    if (state.mayOnCluster(AclOperation.CREATE)) {
      var probe = new NewTopic(name, Optional.empty(), Optional.empty());
      var result =
          state.admin.createTopics(List.of(probe), new CreateTopicsOptions().validateOnly(true));
      Config config = OptionalDetails.await(result.config(name)).orElse(null);
      if (config != null) {
        config.entries().stream()
            .filter(it -> it.value() != null)
            .forEach(it -> defaults.put(it.name(), it.value()));
        defaults.put(PARTITIONS, result.numPartitions(name).get().toString());
        defaults.put(REPLICAS, result.replicationFactor(name).get().toString());
      }
    }
    return defaults;
  }
}
