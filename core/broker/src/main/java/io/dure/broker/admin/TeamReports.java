package io.dure.broker.admin;

import io.dure.base.TopicId;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotasImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamUsage;
import io.dure.metadata.team.TopicShape;
import io.dure.rpc.TeamReport;
import io.dure.runtime.team.TeamStorage;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes teams for one client. The work is linear in their topics and in all ACLs.
 *
 * @param settings returns the effective settings of a topic
 * @param usage returns the usage of a team
 */
public record TeamReports(
    ClusterImage image,
    Function<TopicImage, TopicSettings> settings,
    Function<String, Optional<TeamStorage.Reading>> usage,
    Access access,
    String principal) {
  /**
   * @param sizes the usage by topic, if the reports list their topics
   */
  public List<TeamReport> of(Collection<Team> teams, Optional<Map<TopicId, TeamUsage>> sizes) {
    if (teams.isEmpty()) {
      return List.of();
    }
    Map<String, List<Acl>> shares = image.teams().shares(image.acls());
    Map<String, List<TeamMember>> members =
        image.teams().members().stream().collect(Collectors.groupingBy(TeamMember::team));
    Map<String, List<TeamReport.Quota>> quotas = quotas();
    List<TeamReport> reports = new ArrayList<>();
    for (Team team : teams) {
      List<TopicImage> topics = image.topicsOf(team);
      Optional<TeamStorage.Reading> reading = usage.apply(team.name());
      reports.add(
          new TeamReport(
              team,
              members.getOrDefault(team.name(), List.of()),
              shares.getOrDefault(team.name(), List.of()),
              image.partitionCountOf(team),
              reading.map(TeamStorage.Reading::usage),
              reading.filter(TeamStorage.Reading::isComplete).isPresent(),
              topics.stream()
                  .filter(this::isVisible)
                  .flatMap(it -> violations(team, it))
                  .limit(TeamReport.MAX_VIOLATIONS)
                  .toList(),
              sizes.map(it -> topics(team, topics, it)).orElse(List.of()),
              quotas.getOrDefault(team.name(), List.of()),
              members.getOrDefault(team.name(), List.of()).stream()
                  .filter(it ->
                      !it.role().acls(team, it.principal()).stream()
                          .allMatch(image.acls()::contains))
                  .map(TeamMember::principal)
                  .toList()));
    }
    return reports;
  }

  private boolean isVisible(TopicImage topic) {
    return access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name());
  }

  private Stream<TeamReport.Violation> violations(Team team, TopicImage topic) {
    var shape = TopicShape.of(topic, settings.apply(topic));
    return team.brokenRules(shape).stream()
        .map(it -> new TeamReport.Violation(topic.name(), it.text(), it.actual(shape)));
  }

  private List<TeamReport.Topic> topics(
      Team team, List<TopicImage> live, Map<TopicId, TeamUsage> sizes) {
    return Stream.concat(
            live.stream(),
            image.deletedTopics().stream()
                .filter(it -> team.ownsTopic(it.name()))
                .filter(
                    it -> !image.teams().isOfFormerTeam(it.name(), it.deletedMs().orElseThrow())))
        .filter(this::isVisible)
        .map(topic -> {
          int partitions = topic.partitions().size();
          Optional<Long> bytes =
              Optional.ofNullable(sizes.get(topic.id()))
                  .filter(it -> it.partitions() == partitions)
                  .map(TeamUsage::storedBytes);
          return new TeamReport.Topic(topic.name(), partitions, topic.isDeleted(), bytes);
        })
        .sorted(Comparator.comparingLong(it -> -it.storedBytes().orElse(0L)))
        .limit(TeamReport.MAX_TOPICS)
        .toList();
  }

  /** Returns the quotas that name a member, by team. */
  private Map<String, List<TeamReport.Quota>> quotas() {
    boolean seesAll = access.allowsQuietlyOnCluster(AclOperation.DESCRIBE_CONFIGS);
    Optional<String> own = image.teams().member(principal).map(TeamMember::team);
    Map<String, List<TeamReport.Quota>> byTeam = new HashMap<>();
    for (QuotasImage.Quotas quotas : image.quotas().all()) {
      List<QuotaEntity.Part> parts = quotas.entity().parts();
      String user =
          parts.getFirst().kind() == QuotaEntity.Kind.USER
              ? parts.getFirst().name().orElse("")
              : "";
      Optional<String> clientId =
          parts.stream().skip(1).findFirst().map(it -> it.name().orElse("<default>"));
      Optional<String> team = image.teams().member("User:" + user).map(TeamMember::team);
      if (team.isPresent() && (seesAll || team.equals(own))) {
        List<TeamReport.Quota> all = byTeam.computeIfAbsent(team.get(), _ -> new ArrayList<>());
        new TreeMap<>(quotas.values())
            .forEach((key, value) -> all.add(new TeamReport.Quota(user, clientId, key, value)));
      }
    }
    return byTeam;
  }
}
