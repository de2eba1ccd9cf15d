package io.dure.cli.files;

import io.dure.rpc.OwnedTeam;
import io.dure.rpc.TeamAdminRequest.DescribeOwnedTeam;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/** Everything that the files declare. The constructor finds the errors that need no cluster. */
final class Declarations {
  private static final List<String> ACCESS_SECTIONS = List.of("users", "members", "acls", "quotas");

  private final ResourceFiles files;
  private final Ownership ownership;
  private final TeamSection teams;
  private final MemberSection members;
  private final SchemaSection schemas;
  private final TopicSection topics;
  private final QueueSection queues;
  private final AclSection acls;
  private final QuotaSection quotas;
  private final UserSection users;

  /** The first section that needs permissions on the cluster. */
  private final Optional<Location> access;

  Declarations(ResourceFiles files) {
    this.files = files;
    var problems = new Problems();
    ownership = new Ownership(files, problems);
    teams = new TeamSection(files, problems);
    members = new MemberSection(files, problems);
    topics = new TopicSection(files, problems);
    schemas = new SchemaSection(files, problems);
    queues = new QueueSection(files, problems);
    acls = new AclSection(files, problems);
    quotas = new QuotaSection(files, problems);
    users = new UserSection(files, acls, quotas, problems);
    problems.requireNone();
    access =
        ACCESS_SECTIONS.stream()
            .flatMap(key -> files.with(key).stream().map(it -> it.required(key).at()))
            .findFirst()
            .or(ownership::wholeCluster);
    users.claim(ownership);
    members.claim(ownership);
  }

  /**
   * Compares the sections in the order in which their changes are applied.
   *
   * @param clientFiles the directory for the client files of new users
   */
  Plan plan(ClusterState state, Plan.Mode mode, Optional<Path> clientFiles)
      throws ExecutionException, InterruptedException {
    var plan = new Plan(state, ownership, mode);
    var teamChanges = new TeamComparison(plan, teams);
    teamChanges.compare();
    plan.problems.requireNone();
    var confinement = new TeamConfinement(files, plan, teamChanges);
    confinement.checkNames();
    plan.problems.requireNone();
    ownedTeam(state).ifPresent(state::actAsOwnerOf);
    if (mode == Plan.Mode.APPLY_AND_PRUNE && ownership.isEmpty()) {
      plan.warnings.add(
          "--prune removes nothing, because the files have no team, prefixes or users");
    }
    queues.complete(plan, topics);
    var rules = new RuleComparison(plan, schemas);
    var topicChanges = new TopicComparison(plan, topics, rules);
    topicChanges.compare();
    new SchemaComparison(plan, schemas).compare();
    rules.complete();
    try {
      var aclChanges = new AclComparison(plan, acls, teamChanges);
      var memberChanges = new MemberComparison(plan, members, teamChanges, aclChanges);
      var userChanges = new UserComparison(plan, users, memberChanges, aclChanges);
      memberChanges.compare();
      aclChanges.compare();
      userChanges.compare(clientFiles);
      userChanges.checkRemovals();
      confinement.checkUsers(aclChanges, userChanges);
      if (clientFiles.isPresent() && state.owned().isEmpty()) {
        confinement.checkPasswordFiles(userChanges);
      }
      new QuotaComparison(plan, quotas).compare();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof ClusterAuthorizationException) || access.isEmpty()) {
        throw e;
      }
      throw access
          .get()
          .error(
              "users, members, acls and quotas can be compared only with DESCRIBE and DESCRIBE_CONFIGS on the cluster, or by the owner of a team if all documents are that team's");
    }
    new QueueComparison(plan, queues, topicChanges).compare();
    plan.problems.requireNone();
    TeamRules.check(plan, teamChanges, topics, topicChanges);
    plan.preview();
    return plan;
  }

  /** Returns the team that the user owns, if all documents are that team's and need its users. */
  private Optional<OwnedTeam> ownedTeam(ClusterState state)
      throws ExecutionException, InterruptedException {
    List<Optional<String>> names =
        files.documents().stream().map(TeamSection::nameOf).distinct().toList();
    if (access.isEmpty()
        || names.size() != 1
        || names.getFirst().isEmpty()
        || state.mayOnCluster(AclOperation.ALTER)) {
      return Optional.empty();
    }
    return state
        .teams()
        .owned(members.principals().stream().limit(DescribeOwnedTeam.MAX_CANDIDATES).toList())
        .filter(it -> names.getFirst().equals(Optional.of(it.team().name())));
  }
}
