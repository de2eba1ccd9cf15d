package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.GroupPermissions.group;
import static io.dure.broker.GroupPermissions.topic;
import static io.dure.broker.request.ResourcePermission.onCluster;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.ResourcePermission;
import io.dure.console.FakeNode;
import io.dure.doctor.SampleBackup;
import io.dure.metadata.Access;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.metadata.password.PasswordChange;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamRole;
import io.dure.metadata.team.TopicRule;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.LagProblem;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import io.dure.operations.Doctor;
import io.dure.operations.GroupReader;
import io.dure.operations.LagProblems;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.rpc.CheckPermissions;
import io.dure.rpc.ClientAdminRequest;
import io.dure.rpc.CollectDiagnostics;
import io.dure.rpc.ExplainGroups;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorAdminRequest.AlterMirror;
import io.dure.rpc.MirrorAdminRequest.CancelPromotion;
import io.dure.rpc.MirrorAdminRequest.CheckSource;
import io.dure.rpc.MirrorAdminRequest.CreateMirror;
import io.dure.rpc.MirrorAdminRequest.DeleteMirror;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.MirrorAdminRequest.ListMissingCopies;
import io.dure.rpc.MirrorAdminRequest.RecoverMirror;
import io.dure.rpc.MirrorAdminRequest.SwitchMirror;
import io.dure.rpc.MirrorAdminRequest.VerifyMirror;
import io.dure.rpc.PasswordAdminRequest.ChangePassword;
import io.dure.rpc.PasswordAdminRequest.DescribePassword;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PreviewChanges;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.TeamAdminRequest.ChangeTeam;
import io.dure.rpc.TeamAdminRequest.DescribeOwnedTeam;
import io.dure.rpc.TeamAdminRequest.DescribeTeams;
import io.dure.rpc.TeamAdminRequest.ShareTopics;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.ClientActivity;
import io.dure.wire.ClientSoftware;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** The examples of admin requests for {@link OperationsTest}. Each of them succeeds. */
final class AdminExamples {
  private static final NodeId SELF = NodeId.of(1);
  private static final MirrorSource SOURCE = new MirrorSource("127.0.0.1:1", Map.of());
  private static final CreateMirror CREATE_MIRROR =
      new CreateMirror(
          "old",
          SOURCE,
          new MirrorOptions(
              List.of("copy"),
              List.of(),
              List.of(GROUP),
              true,
              MirrorOptions.DEFAULT_BYTES_PER_SECOND,
              false,
              false));
  private static final NodeId CONTROLLER = NodeId.of(2);
  private static final PointRef POINT = SavedPoint.REF;
  private static final BackupAdminRequest.RestoreBackup RESTORE =
      new BackupAdminRequest.RestoreBackup(
          POINT,
          new RestoreOptions(
              Optional.of(SavedPoint.TOPIC),
              Optional.of("copy"),
              Map.of("restore.window.ms", "0"),
              false,
              List.of(),
              List.of(),
              Optional.of(true),
              true),
          false);
  private static final SwitchMirror PROMOTE =
      new SwitchMirror("old", List.of(), false, false, List.of());

  private static final LagProblems STUCK =
      new LagProblems(
          List.of(new LagProblem(GROUP, LagProblem.Kind.STUCK, TOPIC, 0, 60_000)),
          0,
          List.of(),
          false);

  /**
   * A request and exactly the permissions that it requires.
   *
   * @param request creates the request; may first change the cluster
   * @param secret text that the response omits if a missing permission causes no error
   */
  record Example(
      Function<AuthorizationFixture, AdminRequest<?>> request,
      Set<ResourcePermission> needs,
      Optional<String> secret) {
    Example hiding(String text) {
      return new Example(request, needs, Optional.of(text));
    }
  }

  private AdminExamples() {}

  static List<Example> all() {
    return Stream.concat(others().stream(), RegistryExamples.all().stream()).toList();
  }

  private static List<Example> others() {
    ResourcePermission describe = onCluster(DESCRIBE);
    ResourcePermission alter = onCluster(ALTER);
    ResourcePermission[] copy = {
      alter,
      onCopy(CREATE),
      onCopy(WRITE),
      onCopy(ALTER),
      onCopy(ALTER_CONFIGS),
      onCopy(DELETE),
      onCopy(READ),
      group(READ),
      group(ALTER_CONFIGS)
    };
    var createNew = new ResourcePermission(CREATE, ResourceType.TOPIC, "new");
    return List.of(
        of(_ -> new AdminRequest.DescribeNode(SELF), describe),
        of(_ -> new AdminRequest.DescribeReplicas(SELF, List.of()), describe),
        of(_ -> new AdminRequest.ListTopicProducers(SELF, TOPIC), describe, topic(DESCRIBE)),
        of(AdminExamples::listClients, describe, topic(DESCRIBE)).hiding("the-client"),
        of(AdminExamples::listClients, describe, topic(DESCRIBE), group(DESCRIBE)).hiding(GROUP),
        of(AdminExamples::disconnectClients, alter),
        of(AdminExamples::lagHistory, group(DESCRIBE), topic(DESCRIBE)),
        of(_ -> new AdminRequest.RunCheckup(), describe, group(DESCRIBE), topic(DESCRIBE))
            .hiding("GROUP_STUCK"),
        of(_ -> new AdminRequest.ReadAuditLog(0, 1, Optional.empty(), Optional.empty(), 1), alter),
        of(_ -> new AdminRequest.DescribeBalance(), describe),
        of(_ -> new AdminRequest.CreateJoinToken(45, Optional.of(2)), alter),
        of(_ -> new AdminRequest.GiveUpRecords(SELF, TOPIC, 0, 5, 7), alter),
        of(_ -> new AdminRequest.ListJoinTokens(), alter),
        of(_ -> new CollectDiagnostics(SELF), alter),
        of(_ -> new DescribePassword("ann"), describe),
        of(_ -> new CheckPermissions(List.of(CheckPermissions.Item.onTopic(READ, TOPIC)))),
        of(
                _ -> new PreviewChanges(List.of(new ProposedChange.DeleteTopic(TOPIC, true))),
                topic(DESCRIBE))
            .hiding("ERASES"),
        of(AdminExamples::explainGroups, group(DESCRIBE)).hiding(GROUP),
        of(AdminExamples::rotatePassword, alter),
        of(_ -> new AdminRequest.RevokeJoinToken("0123456789abcdef", Optional.empty()), alter),
        of(_ -> new AdminRequest.DescribeAuthorities(), describe),
        of(_ -> new AdminRequest.AddAuthority(), alter),
        of(_ -> new AdminRequest.UseAuthority("1a2b"), alter),
        of(_ -> new AdminRequest.DropAuthority("1a2b"), alter),
        of(deleted(_ -> new AdminRequest.ListDeletedTopics(Optional.empty())), topic(DESCRIBE))
            .hiding(TOPIC),
        of(
            deleted(id -> new AdminRequest.RestoreTopic(id, "new")),
            topic(READ),
            topic(DELETE),
            createNew),
        of(
            deleted(id -> new AdminRequest.RestoreTopic(id, "new")),
            topic(READ),
            topic(DELETE),
            onCluster(CREATE)),
        of(deleted(AdminRequest.PurgeTopic::new), topic(DELETE)),
        of(withTeam("User:bob", new DescribeTeams(Optional.empty())), describe).hiding("the-team"),
        of(withTeam("User:ann", new DescribeTeams(Optional.empty())), topic(DESCRIBE))
            .hiding(TOPIC),
        of(
                withTeam("User:bob", new DescribeTeams(Optional.empty())),
                describe,
                onCluster(DESCRIBE_CONFIGS))
            .hiding("producer_byte_rate"),
        of(withTeam("User:ann", new DescribeOwnedTeam(List.of()))),
        of(withTeam("User:bob", new ChangeTeam(new TeamChange.Delete("the-team"))), alter),
        of(withTeam("User:ann", share(READ)), topic(READ)),
        of(withTeam("User:ann", share(WRITE)), topic(WRITE)),
        of(withTeam("User:bob", share(READ)), alter),
        of(AdminExamples::describeQueue, group(DESCRIBE), topic(DESCRIBE)).hiding(TOPIC),
        of(AdminExamples::describeDead, group(DESCRIBE), topic(DESCRIBE)),
        of(AdminExamples::redrive, group(READ), topic(READ)),
        of(AdminExamples::listQueued, group(DESCRIBE), topic(READ)),
        of(AdminExamples::remedy, group(READ), topic(READ)),
        of(_ -> new CheckSource(SOURCE, MirrorOptions.DEFAULTS), alter),
        of(_ -> CREATE_MIRROR, copy),
        of(mirrored(new DescribeMirrors(Optional.empty())), describe),
        of(mirrored(new ListMissingCopies("old")), alter),
        of(mirrored(new VerifyMirror("old", "copy", 1, new UUID(1, 1), 0)), alter, onCopy(READ)),
        of(
            mirrored(
                new AlterMirror(
                    "old",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(true),
                    Optional.empty())),
            alter),
        of(
            mirrored(new RecoverMirror("old", List.of("copy"), MirrorRecovery.RECOPY)),
            alter,
            onCopy(WRITE),
            onCopy(DELETE),
            onCopy(CREATE)),
        of(
            mirrored(
                new AlterMirror(
                    "old",
                    Optional.of(SOURCE),
                    Optional.empty(),
                    Optional.of(true),
                    Optional.empty())),
            copy),
        of(mirrored(new DeleteMirror("old", true)), alter, onCopy(DELETE)),
        of(mirrored(PROMOTE), alter, onCopy(WRITE)),
        of(AdminExamples::cancelPromotion, alter),
        of(AdminExamples::describeBackup, describe),
        of(AdminExamples::describeDamage, describe, topic(DESCRIBE)).hiding(TOPIC),
        of(AdminExamples::acceptDamage, alter),
        of(AdminExamples::acceptTieredDamage, alter, topic(DELETE)),
        of(AdminExamples::describeTiers, topic(DESCRIBE)).hiding(TOPIC),
        of(AdminExamples::createPoint, alter),
        of(AdminExamples::purgeFromBackup, alter),
        of(withPoint(new BackupAdminRequest.ListRestorePoints(Optional.empty())), alter),
        of(withPoint(new BackupAdminRequest.DescribeRestorePoint(POINT)), alter),
        of(
            withPoint(
                new BackupAdminRequest.VerifyRestorePoint(
                    POINT.url(),
                    new PartitionId(TopicId.METADATA, 0),
                    new PartitionBackup(
                        0, 1, Optional.of(new Chunk(ChunkSeries.NONE, 0, 1, 0, 0, 100))),
                    Optional.empty())),
            alter),
        of(
            withPoint(
                new BackupAdminRequest.FindRestoreGaps(
                    POINT,
                    RestoreOptions.CLUSTER,
                    BackupAdminRequest.FindRestoreGaps.Position.START,
                    false)),
            alter),
        of(AdminExamples::acceptRestoreGaps, alter),
        of(AdminExamples::listRestoringTopics, onCopy(DESCRIBE)).hiding("copy"),
        of(
            withPoint(RESTORE),
            alter,
            onCluster(ALTER_CONFIGS),
            new ResourcePermission(READ, ResourceType.TOPIC, SavedPoint.TOPIC),
            onCopy(CREATE),
            onCopy(WRITE),
            onCopy(READ),
            onCopy(DELETE),
            group(READ),
            group(ALTER_CONFIGS)),
        of(AdminExamples::cancelRestore, alter, onCopy(DELETE)));
  }

  private static ShareTopics share(AclOperation operation) {
    var topic = ResourcePattern.literal(ResourceType.TOPIC, TOPIC);
    var acl = new Acl(topic, "User:eve", Acl.ANY_HOST, operation, PermissionType.ALLOW);
    return new ShareTopics(new TeamChange.Share("the-team", List.of(acl), false));
  }

  /** Creates a team whose topic breaks a rule, and whose owner has a quota. */
  private static Function<AuthorizationFixture, AdminRequest<?>> withTeam(
      String owner, AdminRequest<?> request) {
    return fixture -> {
      var user = QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, Optional.of(owner.substring(5))));
      fixture.cluster.write(
          new MetadataRecord.TeamChanged(
              new Team(
                  "the-team", "the-", List.of(TopicRule.parse("replicas>=9")), Team.Limits.NONE)),
          new MetadataRecord.TeamMemberChanged(new TeamMember(owner, "the-team", TeamRole.OWNER)),
          new MetadataRecord.QuotaChanged(user, "producer_byte_rate", Optional.of(1e6)));
      return request;
    };
  }

  private static AdminRequest<?> rotatePassword(AuthorizationFixture fixture) {
    var current = new ScramCredential("salt", "AAAA", "AAAA", 4_096);
    var next = new ScramCredential("salt", "BBBB", "BBBB", 4_096);
    fixture.cluster.write(
        new MetadataRecord.ScramCredentialChanged(
            "bob", ScramMechanism.SHA_256, Optional.of(current)));
    return new ChangePassword(
        new PasswordChange.Rotate("bob", Map.of(ScramMechanism.SHA_256, next), 60_000));
  }

  /** Returns a doctor that finds a stuck group. */
  static Doctor doctor() {
    return new Doctor(new FakeNode(), () -> STUCK, Runnable::run);
  }

  private static AdminRequest<?> describeDamage(AuthorizationFixture fixture) {
    var backup = new SampleBackup().withPoint(0).damaged(TOPIC, true);
    return describeBackup(fixture, backup);
  }

  private static AdminRequest<?> acceptDamage(AuthorizationFixture fixture) {
    fixture
        .cluster
        .handlersOf(CONTROLLER)
        .register(
            BackupRequest.Accept.class,
            (request, respond) -> {
              fixture.remoteChanges.add(request);
              respond.accept(
                  Optional.of(new BackupRequest.Accept.Response(Optional.empty(), false, 100)));
            });
    TopicId id = fixture.cluster.image().topic(TOPIC).orElseThrow().id();
    return new BackupAdminRequest.AcceptDamage(new PartitionId(id, 0), 100, 200);
  }

  private static AdminRequest<?> acceptTieredDamage(AuthorizationFixture fixture) {
    describeTiers(fixture);
    return acceptDamage(fixture);
  }

  private static AdminRequest<?> describeBackup(AuthorizationFixture fixture) {
    return describeBackup(fixture, new SampleBackup());
  }

  private static AdminRequest<?> describeBackup(AuthorizationFixture fixture, SampleBackup backup) {
    fixture
        .cluster
        .handlersOf(CONTROLLER)
        .register(BackupRequest.Describe.class, (_, respond) -> respond.accept(backup.reported()));
    return new BackupAdminRequest.DescribeBackup();
  }

  private static AdminRequest<?> describeTiers(AuthorizationFixture fixture) {
    TopicId id = fixture.cluster.image().topic(TOPIC).orElseThrow().id();
    fixture.cluster.write(
        new MetadataRecord.TopicConfigured(id, "remote.storage.enable", Optional.of("true")));
    return new BackupAdminRequest.DescribeTiers(List.of(TOPIC));
  }

  private static AdminRequest<?> createPoint(AuthorizationFixture fixture) {
    describeBackup(fixture);
    fixture
        .cluster
        .handlersOf(CONTROLLER)
        .register(
            BackupRequest.TakePoint.class,
            (request, respond) -> {
              fixture.remoteChanges.add(request);
              respond.accept(
                  Optional.of(new BackupAdminRequest.CreateRestorePoint.Response(SELF, 1)));
            });
    return new BackupAdminRequest.CreateRestorePoint(false, false);
  }

  private static Function<AuthorizationFixture, AdminRequest<?>> withPoint(
      AdminRequest<?> request) {
    return fixture -> {
      Optional<String> value = Optional.of("20000");
      SavedPoint.write(
          fixture.buckets.open(POINT.url()),
          List.of(
              new MetadataRecord.ConfigChanged(
                  ConfigResource.ALL_BROKERS, "log.retention.ms", value),
              new MetadataRecord.ConfigChanged(
                  ConfigResource.group(GROUP), "consumer.session.timeout.ms", value)));
      RealController.attach(fixture.cluster);
      return request;
    };
  }

  private static AdminRequest<?> purgeFromBackup(AuthorizationFixture fixture) {
    String ownUrl = POINT.url() + "/" + fixture.cluster.image().clusterIdText();
    SavedPoint.write(fixture.buckets.open(ownUrl), List.of());
    RealController.attach(fixture.cluster);
    return new BackupAdminRequest.PurgeFromBackup(
        SavedPoint.TOPIC, List.of(POINT.name()), Optional.empty(), false);
  }

  private static AdminRequest<?> cancelRestore(AuthorizationFixture fixture) {
    return new BackupAdminRequest.CancelRestore(restoring(fixture));
  }

  private static AdminRequest<?> acceptRestoreGaps(AuthorizationFixture fixture) {
    var gap = new RestoreGap(SavedPoint.TOPIC, 0, 0, 1);
    return new BackupAdminRequest.AcceptRestoreGaps(restoring(fixture), List.of(gap));
  }

  private static AdminRequest<?> explainGroups(AuthorizationFixture fixture) {
    fixture.previewed.groups = List.of(new GroupReader.Group(GROUP, "classic", "Empty", "", SELF));
    fixture.previewed.committed = List.of(new GroupReader.Committed(TOPIC, 0, 5));
    return new ExplainGroups(List.of(GROUP), false);
  }

  private static AdminRequest<?> listRestoringTopics(AuthorizationFixture fixture) {
    restoring(fixture);
    return new BackupAdminRequest.ListRestoringTopics(List.of("copy"));
  }

  /** Starts a restore, creates its topic, and returns the ID of the restore. */
  private static UUID restoring(AuthorizationFixture fixture) {
    fixture.call(withPoint(RESTORE).apply(fixture), Access.ALL);
    UUID id = fixture.cluster.image().backup().runningRestore().orElseThrow().id();
    var copy = new TopicId(new UUID(7, 7));
    fixture.cluster.write(
        new MetadataRecord.TopicCreated(copy, "copy", false),
        new MetadataRecord.PartitionCreated(new PartitionId(copy, 0), List.of(SELF)),
        new MetadataRecord.TopicRestoredFromBackup(
            new RestoredTopic(copy, SavedPoint.TOPIC_ID, id, 0, List.of())));
    return id;
  }

  private static ResourcePermission onCopy(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TOPIC, "copy");
  }

  private static Example of(
      Function<AuthorizationFixture, AdminRequest<?>> request, ResourcePermission... needs) {
    return new Example(request, Set.of(needs), Optional.empty());
  }

  private static Function<AuthorizationFixture, AdminRequest<?>> deleted(
      Function<TopicId, AdminRequest<?>> request) {
    return fixture -> {
      fixture.cluster.write(
          new MetadataRecord.TopicRetained(fixture.topic, fixture.cluster.wallMs()));
      return request.apply(fixture.topic);
    };
  }

  private static Function<AuthorizationFixture, AdminRequest<?>> mirrored(AdminRequest<?> request) {
    return fixture -> {
      FakeCluster cluster = fixture.cluster;
      assertThat(fixture.call(CREATE_MIRROR, Access.ALL))
          .isInstanceOf(MirrorAdminRequest.Changed.class);
      UUID mirror = cluster.image().mirrors().mirror("old").orElseThrow().id();
      var copy =
          new MirroredTopic(
              cluster.topic("copy", 2), "copy", mirror, TopicId.ZERO, MirrorPhase.FOLLOWING);
      cluster.write(new MetadataRecord.MirroredTopicChanged(copy));
      RealController.attach(cluster);
      return request;
    };
  }

  private static AdminRequest<?> cancelPromotion(AuthorizationFixture fixture) {
    fixture.call(mirrored(PROMOTE).apply(fixture), Access.ALL);
    return new CancelPromotion("old");
  }

  private static AdminRequest<?> listQueued(AuthorizationFixture fixture) {
    describeQueue(fixture);
    return new AdminRequest.ListQueuedRecords(
        GROUP, Optional.of(TOPIC), Optional.empty(), false, 5);
  }

  private static AdminRequest<?> remedy(AuthorizationFixture fixture) {
    describeQueue(fixture);
    fixture
        .cluster
        .handlersOf(fixture.cluster.self())
        .register(
            ShareRequest.ApplyRemedy.class,
            (request, respond) -> {
              fixture.remoteChanges.add(request);
              respond.accept(Optional.of(new PeerRequest.Outcome((short) 0, Optional.empty())));
            });
    return new AdminRequest.RemedyRecord(GROUP, TOPIC, 0, 4, QueuedRecord.Remedy.SKIP, false);
  }

  private static AdminRequest<?> describeQueue(AuthorizationFixture fixture) {
    fixture.call(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, SharePermissions.alterOffsets());
    return new AdminRequest.DescribeQueue(GROUP);
  }

  private static AdminRequest<?> redrive(AuthorizationFixture fixture) {
    fixture
        .cluster
        .handlersOf(NodeId.of(2))
        .register(
            ShareRequest.Redrive.class,
            (request, respond) -> {
              fixture.remoteChanges.add(request);
              respond.accept(
                  Optional.of(
                      new ShareRequest.Redrive.Response(
                          (short) 0, Optional.empty(), 1, List.of())));
            });
    startAll(fixture);
    return new AdminRequest.RedriveRecords(GROUP, TOPIC, 1, List.of(4L), Optional.empty());
  }

  private static AdminRequest<?> describeDead(AuthorizationFixture fixture) {
    startAll(fixture);
    return new AdminRequest.DescribeDeadRecords(
        GROUP, TOPIC, 9, List.of(4L), Optional.empty(), Optional.empty());
  }

  private static void startAll(AuthorizationFixture fixture) {
    var request = SharePermissions.alterOffsets();
    request.topics().forEach(topic -> topic.partitions().getFirst().setPartitionIndex(1));
    fixture.call(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, request);
  }

  private static AdminRequest<?> listClients(AuthorizationFixture fixture) {
    disconnectClients(fixture);
    return new ClientAdminRequest.ListClients(
        ClientAdminRequest.Selection.ALL,
        ClientAdminRequest.Scope.ALL,
        Optional.of(TOPIC),
        true,
        ClientAdminRequest.Order.TRAFFIC);
  }

  private static AdminRequest<?> disconnectClients(AuthorizationFixture fixture) {
    var source =
        new ClientActivity.Source("User:bob", "the-client", ClientSoftware.UNKNOWN, "10.0.0.1", 1);
    ClientActivity client =
        fixture.handlers.dispatcher().onConnected(source, () -> fixture.remoteChanges.add(source));
    client.onRead(fixture.topic, 1);
    client.onGroupUsed(GROUP);
    return new ClientAdminRequest.DisconnectClients(
        ClientAdminRequest.Selection.ofUser("User:bob"));
  }

  private static AdminRequest<?> lagHistory(AuthorizationFixture fixture) {
    var history = new AdminRequest.DescribeLagHistory.Response(List.of(), List.of(), 0);
    fixture
        .cluster
        .handlersOf(SELF)
        .register(
            AdminRequest.DescribeLagHistory.class, (_, done) -> done.accept(Optional.of(history)));
    return new AdminRequest.DescribeLagHistory(GROUP, List.of(TOPIC));
  }
}
