package io.dure.broker.admin;

import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeCluster;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.PurgeTopic;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.sim.SimRng;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the permissions of the requests for deleted topics. */
class DeletedTopicRequestsTest {
  private static final PurgeTopic.Response KEPT =
      new PurgeTopic.Response(false, Optional.of(5_000L), List.of());
  private static final Set<ResourcePermission> ADMINISTRATOR =
      Set.of(
          on(DELETE, "secret"),
          new ResourcePermission(
              AclOperation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME));

  private final AdminFixture fixture = new AdminFixture();
  private Operations api = fixture.openApi();
  private final FakeCluster cluster = fixture.cluster;
  private final TopicId secret = cluster.topic("secret", 2);
  private final List<Command> commands = new ArrayList<>();

  DeletedTopicRequestsTest() {
    cluster.write(new MetadataRecord.TopicRetained(secret, 5));
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, done) -> {
              commands.add(command);
              cluster.write(new MetadataRecord.TopicDeleted(secret));
              done.accept(Optional.of(new CommandResult.DeletedTopicsChanged()));
            },
            new SimRng(0));
  }

  private static ResourcePermission on(AclOperation operation, String topic) {
    return new ResourcePermission(operation, ResourceType.TOPIC, topic);
  }

  /** Returns the response, or the error. */
  private Object call(AdminRequest<?> request, Set<ResourcePermission> permissions) {
    List<Object> results = new ArrayList<>();
    cluster.access = FakeAccess.of(permissions);
    api.handle(request, cluster.request(0), results::add, it -> results.add(it.error()));
    cluster.loop.advance(100);
    assertThat(results).hasSize(1);
    return results.getFirst();
  }

  @Test
  void restoreRequiresReadAndDeleteOnOldNameAndCreateOnNewName() {
    var request = new AdminRequest.RestoreTopic(secret, "mine");
    var required = Set.of(on(READ, "secret"), on(DELETE, "secret"), on(CREATE, "mine"));

    for (ResourcePermission missing : required) {
      var others = new HashSet<>(required);
      others.addAll(List.of(on(READ, "mine"), on(DELETE, "mine"), on(CREATE, "secret")));
      others.remove(missing);
      assertThat(call(request, others))
          .as("%s", missing)
          .isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED);
    }
    assertThat(commands).isEmpty();

    assertThat(call(request, required)).isInstanceOf(AdminRequest.RestoreTopic.Response.class);
    assertThat(commands)
        .containsExactly(new Command.RestoreTopic(new Command.Deletion(secret, 5), "mine"));
    assertThat(cluster.audited).containsExactly("restored topic secret as mine");
  }

  @Test
  void purgeRequiresDelete() {
    var request = new PurgeTopic(secret);

    assertThat(call(request, Set.of(on(READ, "secret"))))
        .isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED);
    assertThat(commands).isEmpty();

    assertThat(call(request, Set.of(on(DELETE, "secret")))).isInstanceOf(PurgeTopic.Response.class);
    assertThat(commands).hasSize(1);
    assertThat(cluster.audited).containsExactly("erased the deleted topic secret");
  }

  private void beginBackup() {
    var claim =
        new BackupClaim(
            1, new UUID(1, 1), List.of(), ChunkSeries.NONE, Set.of(), 0, Optional.empty());
    cluster.write(new MetadataRecord.BackupClaimed(claim));
  }

  private Optional<String> cause() {
    return ((Command.PurgeTopics) commands.getFirst()).cause();
  }

  @Test
  void purgeWithoutAlterOnTheClusterLeavesTheTopicInTheBackup() {
    beginBackup();

    assertThat(call(new PurgeTopic(secret), Set.of(on(DELETE, "secret")))).isEqualTo(KEPT);

    assertThat(cause()).isPresent();
    assertThat(cluster.audited)
        .containsExactly("erased the deleted topic secret, but not from the backup");
  }

  @Test
  void purgeWithAlterOnTheClusterNamesTheBackup() {
    beginBackup();

    assertThat(call(new PurgeTopic(secret), ADMINISTRATOR))
        .isEqualTo(new PurgeTopic.Response(true, Optional.empty(), List.of()));

    assertThat(cause()).isEmpty();
    assertThat(cluster.audited)
        .containsExactly(
            "erased the deleted topic secret, also from the backup file:///backup/"
                + cluster.image().clusterIdText());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyAnAdministratorLearnsTheEarlierLocations(boolean isAdministrator) {
    List<String> urls = List.of("file:///backup/" + cluster.image().clusterIdText(), "file:///old");
    var history =
        Optional.of(
            new BackupClaim.History(List.of(), 1, urls, Optional.empty(), Optional.empty()));
    var claim =
        new BackupClaim(1, new UUID(1, 1), List.of(), ChunkSeries.NONE, Set.of(), 0, history);
    var span =
        RemoteRange.Span.of(
            "file:///older", new Chunk(ChunkSeries.NONE, 0, 1, 0, 0, 9), 0, 1, 9, 0);
    cluster.write(
        new MetadataRecord.BackupClaimed(claim),
        new MetadataRecord.RemoteRangeChanged(
            new PartitionId(secret, 1), RemoteRange.NONE.plus(span, List.of())));

    Object response =
        call(
            new PurgeTopic(secret), isAdministrator ? ADMINISTRATOR : Set.of(on(DELETE, "secret")));

    String directory = "/log/" + secret.value() + "/";
    var earlier = List.of("file:///old" + directory, "file:///older" + directory);
    assertThat(response)
        .isEqualTo(
            isAdministrator ? new PurgeTopic.Response(true, Optional.empty(), earlier) : KEPT);
  }

  @Test
  void anonymousClientOfSecureClusterLeavesTheTopicInTheBackup() {
    beginBackup();
    cluster.principal = "User:ANONYMOUS";
    api = fixture.secureApi();

    assertThat(call(new PurgeTopic(secret), ADMINISTRATOR)).isEqualTo(KEPT);
    assertThat(cause()).isPresent();
  }

  @Test
  void topicThatWasErasedBeforeThePurgeIsReportedAsKept() {
    beginBackup();
    cluster.write(new MetadataRecord.TopicDeleted(secret));

    assertThat(call(new PurgeTopic(secret), ADMINISTRATOR)).isEqualTo(KEPT);
  }

  @Test
  void timeoutIsAuditedOnlyForAuthorizedClient() {
    cluster.current = false;
    var request = new PurgeTopic(secret);

    assertThat(call(request, Set.of())).isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED);
    assertThat(cluster.audited).isEmpty();

    assertThat(call(request, Set.of(on(DELETE, "secret")))).isEqualTo(WireError.REQUEST_TIMED_OUT);
    assertThat(cluster.audited).singleElement().asString().endsWith("the outcome is unknown)");
  }

  @Test
  void purgeOfUnknownTopicIsNotAudited() {
    assertThat(call(new PurgeTopic(TopicId.ZERO), Set.of()))
        .isInstanceOf(PurgeTopic.Response.class);
    assertThat(cluster.audited).isEmpty();
  }

  @Test
  void listContainsOnlyTopicsThatClientMayDescribe() {
    var request = new ListDeletedTopics(Optional.empty());

    assertThat(((ListDeletedTopics.Response) call(request, Set.of())).topics()).isEmpty();
    assertThat(
            ((ListDeletedTopics.Response) call(request, Set.of(on(DESCRIBE, "secret")))).topics())
        .containsExactly(new ListDeletedTopics.Topic(secret, "secret", 2, 5, 86_400_005));
  }
}
