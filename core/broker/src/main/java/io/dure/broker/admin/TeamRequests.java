package io.dure.broker.admin;

import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;

import io.dure.base.TopicId;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Denial;
import io.dure.broker.request.ManualPermission;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamRole;
import io.dure.metadata.team.TeamUsage;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.TeamAdminRequest.ChangeTeam;
import io.dure.rpc.TeamAdminRequest.DescribeOwnedTeam;
import io.dure.rpc.TeamAdminRequest.DescribeTeams;
import io.dure.rpc.TeamAdminRequest.ShareTopics;
import io.dure.rpc.TeamAdminRequest.TeamOutcome;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The admin requests for teams. Stateless.
 *
 * @param hasAuthorizer whether the broker enforces ACLs, which roles and shares consist of
 * @param blocking runs the work that is linear in the number of topics or ACLs
 */
public record TeamRequests(
    Cluster cluster, BrokerSettings settings, boolean hasAuthorizer, Executor blocking) {
  private static final long MEASURE_TIMEOUT_MS = 3_000;

  public void addTo(Operations table) {
    table
        .read(
            DescribeTeams.class,
            Permission.cluster(DESCRIBE)
                .when("except for the client's own team")
                .and(Permission.topic(DESCRIBE).when("for the names of topics"))
                .and(
                    Permission.cluster(DESCRIBE_CONFIGS)
                        .when("for the quotas of other teams' members")),
            (request, context, done, _) -> describe(request, context, done))
        .read(
            DescribeOwnedTeam.class,
            Permission.NONE,
            (request, context, done, _) -> {
              Optional<OwnerView> view =
                  table
                      .ownerOf(context)
                      .filter(_ -> !table.isAdministrator(context))
                      .map(OwnerView::new);
              blocking.execute(() ->
                  done.accept(
                      new DescribeOwnedTeam.Response(
                          view.map(it -> it.describe(request.candidates())))));
            })
        .change(
            ChangeTeam.class,
            Permission.ADMINISTRATOR.orOwner(
                ChangeTeam.class, (owner, it) -> owner.obstacle(it.change())),
            (it, result, _) -> auditText(it.change(), result),
            (it, context, done, rejected) -> change(it.change(), context, done, rejected))
        .change(
            ShareTopics.class,
            Permission.topic(READ, WRITE)
                .when("those that are shared, as an owner of the team")
                .or(Permission.ADMINISTRATOR),
            (it, result, _) -> auditText(it.change(), result),
            (it, context, done, rejected) ->
                (table.isAdministrator(context)
                        ? Optional.<Denial>empty()
                        : ownerDenial(it.change(), context))
                    .ifPresentOrElse(rejected, () -> change(it.change(), context, done, rejected)));
  }

  private static Optional<String> auditText(TeamChange change, Optional<TeamOutcome> result) {
    return Optional.of("%.10000s".formatted(change.text()))
        .filter(_ -> result.map(TeamOutcome::hasChanged).orElse(true));
  }

  /**
   * An owner passes on only permissions that it has, and none to itself, because those would
   * outlast its role. The controller confines the ACLs to the team's topics.
   */
  private Optional<Denial> ownerDenial(TeamChange.Share share, RequestContext context) {
    ClusterImage image = cluster.image();
    var owner = new TeamMember(context.principal(), share.team(), TeamRole.OWNER);
    if (!image.teams().member(context.principal()).equals(Optional.of(owner))) {
      return Optional.of(
          new Denial(
              WireError.TOPIC_AUTHORIZATION_FAILED,
              "Authorization failed: only an owner of the team or an administrator can share its topics."));
    } else if (!share.isRevoked()
        && share.acls().stream().anyMatch(it -> it.principal().equals(context.principal()))) {
      return Optional.of(
          new Denial(WireError.INVALID_REQUEST, "An owner cannot share topics with itself."));
    }
    return ManualPermission.denial(
        share.acls().stream()
            .map(it -> new ManualPermission(it.operation(), it.resource(), _ -> false))
            .toList(),
        context.access(),
        image.acls());
  }

  private void change(
      TeamChange change,
      RequestContext context,
      Consumer<TeamOutcome> done,
      Consumer<Denial> rejected) {
    // A controller of an earlier release could not read the request.
    Optional<String> missingLevel =
        change instanceof TeamChange.AddMember it
            ? it.role().level().rejection(cluster.image())
            : Optional.empty();
    if (missingLevel.isPresent()) {
      rejected.accept(new Denial(WireError.INVALID_REQUEST, missingLevel.get()));
    } else if (!hasAuthorizer
        && (change instanceof TeamChange.AddMember || change instanceof TeamChange.Share)) {
      rejected.accept(
          new Denial(
              WireError.SECURITY_DISABLED,
              "Roles and shared topics require ACLs, but no authorizer is configured."));
    } else {
      cluster
          .requests()
          .requestController(
              new PeerRequest.DecideTeamChange(change),
              cluster.nowMs() + ControllerForwarder.MIN_WAIT_MS,
              context.loop(),
              response ->
                  response.ifPresentOrElse(
                      it -> onDecided(change, it, context, done, rejected),
                      () ->
                          rejected.accept(
                              new Denial(
                                  WireError.REQUEST_TIMED_OUT,
                                  "Timed out waiting for the active controller."))));
    }
  }

  private void onDecided(
      TeamChange change,
      PeerRequest.TeamDecision decision,
      RequestContext context,
      Consumer<TeamOutcome> done,
      Consumer<Denial> rejected) {
    WireError error = WireError.of(decision.outcome().errorCode());
    if (error == WireError.NONE) {
      MetadataLag.await(
          cluster,
          context.loop(),
          image -> change.records(image).isEmpty(),
          () -> done.accept(new TeamOutcome(decision.hasChanged())));
    } else {
      rejected.accept(new Denial(error, decision.outcome().message().orElse("")));
    }
  }

  private void describe(
      DescribeTeams request, RequestContext context, Consumer<DescribeTeams.Response> done) {
    ClusterImage image = cluster.image();
    boolean seesAll = context.access().allowsQuietlyOnCluster(DESCRIBE);
    List<Team> teams =
        (seesAll
                ? image.teams().all().stream()
                : image.teams().ofPrincipal(context.principal()).stream())
            .filter(it -> request.name().map(it.name()::equals).orElse(true))
            .toList();
    if (teams.isEmpty()) {
      done.accept(new DescribeTeams.Response(List.of()));
      return;
    }
    Map<TopicId, TeamUsage> sizes = new HashMap<>();
    var reports =
        new TeamReports(
            image,
            topic ->
                TopicSettings.effective(topic, image, cluster.self(), settings.staticDefaults()),
            cluster::teamUsage,
            context.access(),
            context.principal());
    var pending =
        new CompletionCounter(() ->
            blocking.execute(() ->
                done.accept(
                    new DescribeTeams.Response(
                        reports.of(teams, request.name().map(_ -> sizes))))));
    for (BrokerImage broker : image.brokers()) {
      if (broker.live() && request.name().isPresent()) {
        pending.open();
        cluster
            .requests()
            .request(
                broker.node(),
                new PeerRequest.DescribeTeamTopics(request.name().get()),
                cluster.nowMs() + MEASURE_TIMEOUT_MS,
                context.loop(),
                response -> {
                  response.ifPresent(it ->
                      it.topics().forEach((id, usage) -> sizes.merge(id, usage, TeamUsage::plus)));
                  pending.close();
                });
      }
    }
    pending.close();
  }
}
