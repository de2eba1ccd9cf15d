package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.ResourcePermission;
import io.dure.console.records.LocalRecordReader;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.team.Team;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.ShareRequest;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Walks the console's route table with real handlers. Each route must require the permissions that
 * {@link PermissionsTable} lists for its requests, and a GET request must change nothing.
 */
class ConsoleRoutesTest {
  private static final String OF_TOPIC = "?topic=" + TOPIC;
  private static final String OF_PARTITION = OF_TOPIC + "&partition=0";
  private static final String OF_GROUP = "?group=" + GROUP;
  private static final String RESET = OF_GROUP + "&topic=" + TOPIC + "&partition=0&to=earliest";
  private static final String RIGHTS = "GET rights" + OF_TOPIC;
  private static final String GROUP_PAGE = "GET group" + OF_GROUP;
  private static final String ACL = "?principal=User:app&operation=READ&type=TOPIC&name=orders";
  private static final String QUEUE = "the-queue";
  private static final String DELETED = "the-deleted";

  private static final ResourcePermission[] MAINTAIN = {
    ResourcePermission.onCluster(ALTER_CONFIGS), ResourcePermission.onCluster(AclOperation.ALTER)
  };

  /** The ID of the deleted topic replaces this text. */
  private static final String ID = "DELETED_ID";

  /** What every user of these tests has, so that the resources are not hidden. */
  private static final Set<ResourcePermission> VISIBLE =
      Set.of(onTopic(DESCRIBE, "*"), new ResourcePermission(DESCRIBE, ResourceType.GROUP, "*"));

  /**
   * A valid request of a route.
   *
   * @param offer a GET request, and the field of its response that offers the action
   */
  record Sample(String request, Set<ResourcePermission> needs, List<String> offer) {
    String route() {
      return request.split("\\?", 2)[0];
    }

    Sample and(ResourcePermission... more) {
      Set<ResourcePermission> all = new HashSet<>(needs);
      all.addAll(List.of(more));
      return new Sample(request, all, offer);
    }

    Sample offeredBy(String page, String field) {
      return new Sample(request, needs, List.of(page, field));
    }
  }

  /** Returns a sample that needs the permissions of the first rule of each API. */
  private static Sample sample(String request, ApiKeys... apis) {
    Set<ResourcePermission> needs = new HashSet<>();
    for (ApiKeys api : apis) {
      PermissionsRule rule =
          PermissionsTable.rules().stream().filter(it -> it.api() == api).findFirst().orElseThrow();
      needs.addAll(rule.needs().keySet());
    }
    needs.removeIf(it -> it.operation() == DESCRIBE && it.type() != ResourceType.CLUSTER);
    return new Sample(request, needs, List.of());
  }

  private static Sample ofCluster(String request) {
    return sample(request).and(ResourcePermission.onCluster(DESCRIBE));
  }

  private static ResourcePermission onTopic(AclOperation operation, String name) {
    return new ResourcePermission(operation, ResourceType.TOPIC, name);
  }

  static List<Sample> samples() {
    return List.of(
        sample("GET pulse"),
        sample("GET map"),
        sample("GET consoles"),
        sample("GET topics"),
        sample("GET topic" + OF_TOPIC),
        sample(RIGHTS),
        sample("GET topic/summary" + OF_TOPIC),
        sample("GET topic/rates" + OF_TOPIC),
        sample("GET topic/truncate" + OF_PARTITION + "&to=latest"),
        sample("GET topic/schemas" + OF_TOPIC),
        sample("GET schema?subject=" + TOPIC + "-value&version=1"),
        sample("GET deleted"),
        sample("GET groups"),
        sample(GROUP_PAGE),
        sample("GET group/reset" + RESET),
        sample("GET group/dead" + OF_PARTITION + "&offset=0&group=" + QUEUE),
        sample("GET group/letters" + OF_TOPIC + "&group=" + QUEUE, ApiKeys.FETCH),
        sample("GET security"),
        sample("GET preview" + OF_TOPIC + "&action=topic/delete"),
        sample("GET topic/consumers" + OF_TOPIC),
        ofCluster("GET team?name=web"),
        ofCluster("GET moves").offeredBy("GET pulse", "cluster"),
        ofCluster("GET numbers"),
        ofCluster("GET brokers"),
        sample("GET broker/settings?broker=1").and(ResourcePermission.onCluster(DESCRIBE_CONFIGS)),
        sample("POST broker/drain?broker=2").and(MAINTAIN),
        sample("POST broker/undrain?broker=3").and(MAINTAIN),
        sample("POST broker/decommission?broker=2&confirm=2").and(MAINTAIN),
        sample("POST clients/subscribe")
            .and(ResourcePermission.onCluster(ALTER_CONFIGS))
            .offeredBy("GET pulse", "configure"),
        ofCluster("GET findings"),
        ofCluster("GET denials"),
        sample("GET audit")
            .and(ResourcePermission.onCluster(AclOperation.ALTER))
            .offeredBy("GET pulse", "audit"),
        ofCluster("GET clients"),
        sample("GET clients/list?sort=out&uses=true"),
        ofCluster("GET mirrors"),
        ofCluster("GET mirror?mirror=old"),
        ofCluster("GET topic/producers" + OF_TOPIC),
        sample("GET topic/settings" + OF_TOPIC, ApiKeys.DESCRIBE_CONFIGS)
            .offeredBy(RIGHTS, "settings"),
        sample(
            "GET topic/loss" + OF_TOPIC + "&key=retention.ms&value=1h", ApiKeys.DESCRIBE_CONFIGS),
        sample("GET messages" + OF_PARTITION, ApiKeys.FETCH),
        sample("GET records" + OF_TOPIC, ApiKeys.FETCH).offeredBy(RIGHTS, "read"),
        sample("GET record" + OF_PARTITION + "&offset=0", ApiKeys.FETCH),
        sample("GET records/export" + OF_TOPIC + "&format=csv&at=0:0:0", ApiKeys.FETCH),
        sample("POST schema/check?format=AVRO&schema=%22int%22&subject=" + TOPIC + "-value"),
        sample("POST schema/register?format=AVRO&schema=%22int%22&subject=" + TOPIC + "-value")
            .and(onTopic(AclOperation.WRITE, TOPIC)),
        sample("GET security/users", ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS),
        sample("GET security/acls", ApiKeys.DESCRIBE_ACLS).offeredBy("GET security", "describe"),
        sample("GET security/acls/add" + ACL, ApiKeys.CREATE_ACLS),
        sample("GET security/acls/remove" + ACL, ApiKeys.DELETE_ACLS),
        ofCluster("GET security/teams"),
        sample("GET security/quotas", ApiKeys.DESCRIBE_CLIENT_QUOTAS)
            .offeredBy("GET security", "describeQuotas"),
        sample("POST topics?topic=missing&partitions=1", ApiKeys.CREATE_TOPICS)
            .offeredBy("GET pulse", "create"),
        sample("POST topic/delete" + OF_TOPIC + "&confirm=" + TOPIC, ApiKeys.DELETE_TOPICS)
            .offeredBy(RIGHTS, "delete"),
        sample(
                "POST topic/settings" + OF_TOPIC + "&key=retention.ms&value=2d",
                ApiKeys.INCREMENTAL_ALTER_CONFIGS)
            .offeredBy(RIGHTS, "configure"),
        sample("POST topic/partitions" + OF_TOPIC + "&to=3", ApiKeys.CREATE_PARTITIONS)
            .offeredBy(RIGHTS, "alter"),
        sample(
                "POST topic/truncate" + OF_PARTITION + "&to=latest&confirm=" + TOPIC,
                ApiKeys.DELETE_RECORDS)
            .offeredBy(RIGHTS, "delete"),
        sample(
                "POST topic/reassign" + OF_PARTITION + "&to=2",
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS)
            .offeredBy(RIGHTS, "reassign"),
        sample("POST deleted/restore?id=" + ID + "&as=new")
            .and(onTopic(READ, DELETED), onTopic(DELETE, DELETED), onTopic(CREATE, "new")),
        sample("POST deleted/purge?id=" + ID + "&confirm=" + DELETED)
            .and(onTopic(DELETE, DELETED))
            .offeredBy("GET deleted", "purge"),
        sample("POST messages/producer" + OF_TOPIC, ApiKeys.PRODUCE),
        sample("POST messages" + OF_PARTITION + "&value=1", ApiKeys.PRODUCE)
            .offeredBy(RIGHTS, "write"),
        sample(
            "POST record/resend"
                + OF_PARTITION
                + "&source="
                + TOPIC
                + "&sourcePartition=0&sourceOffset=0",
            ApiKeys.PRODUCE,
            ApiKeys.FETCH),
        sample("POST group/reset" + RESET, ApiKeys.OFFSET_COMMIT),
        sample(
            "POST group/undo" + OF_GROUP + "&offsets." + TOPIC + "=0::5",
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_DELETE),
        sample("POST group/delete" + OF_GROUP + "&confirm=" + GROUP, ApiKeys.DELETE_GROUPS)
            .offeredBy(GROUP_PAGE, "delete"),
        sample("GET group/pending?group=" + QUEUE),
        sample("POST group/remedy" + OF_PARTITION + "&offset=0&remedy=retry&group=" + QUEUE)
            .and(onTopic(READ, TOPIC), new ResourcePermission(READ, ResourceType.GROUP, QUEUE)),
        sample("POST group/redrive" + OF_PARTITION + "&offset=0&group=" + QUEUE)
            .and(onTopic(READ, TOPIC), new ResourcePermission(READ, ResourceType.GROUP, QUEUE)),
        sample(
            "POST security/users/create?user=new&password=p", ApiKeys.ALTER_USER_SCRAM_CREDENTIALS),
        sample(
            "POST security/users/password?user=app&password=p",
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS),
        sample(
            "POST security/users/delete?user=app&confirm=app",
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS),
        sample("POST security/acls/add?principal=User:app&write=orders", ApiKeys.CREATE_ACLS)
            .offeredBy("GET security", "alter"),
        sample("POST security/acls/remove" + ACL, ApiKeys.DELETE_ACLS),
        sample(
                "POST security/quotas/set?user=app&producer_byte_rate=5",
                ApiKeys.ALTER_CLIENT_QUOTAS)
            .offeredBy("GET security", "alterQuotas"),
        sample("POST security/quotas/remove?user=app", ApiKeys.ALTER_CLIENT_QUOTAS));
  }

  /** A cluster in which every sample is valid, and whose user {@code ann} has these permissions. */
  private static final class Scene {
    final ConsoleFixture console = new ConsoleFixture(false);
    final TopicId deleted;

    Scene(Set<ResourcePermission> permissions) {
      FakeCluster cluster = console.cluster;
      for (String request :
          List.of(
              "topics?partitions=1&topic=" + DELETED,
              "topic/delete?topic=" + DELETED + "&confirm=" + DELETED,
              "security/users/create?user=app&password=p&read=orders",
              "security/quotas/set?user=app&consumer_byte_rate=1024")) {
        assertThat(console.send("root", "POST " + request)).startsWith("200");
      }
      cluster.write(
          new MetadataRecord.TeamChanged(new Team("web", "web.", List.of(), Team.Limits.NONE)));
      deleted = cluster.image().deletedTopics().getFirst().id();
      var partition =
          new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(5);
      var commit = new OffsetCommitRequestData().setGroupId(GROUP);
      commit
          .topics()
          .add(
              new OffsetCommitRequestData.OffsetCommitRequestTopic()
                  .setName(TOPIC)
                  .setPartitions(List.of(partition)));
      console.broker.call(ApiKeys.OFFSET_COMMIT, 9, commit);
      var start = SharePermissions.alterOffsets().setGroupId(QUEUE);
      console.broker.call(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, start);
      var join = new ShareGroupHeartbeatRequestData().setGroupId(QUEUE).setMemberId("member");
      console.broker.call(
          ApiKeys.SHARE_GROUP_HEARTBEAT, 1, join.setSubscribedTopicNames(List.of(TOPIC)));
      cluster
          .handlersOf(cluster.self())
          .register(
              ShareRequest.Redrive.class,
              (_, respond) ->
                  respond.accept(
                      Optional.of(
                          new ShareRequest.Redrive.Response(
                              WireError.NONE.code(), Optional.empty(), 1, List.of()))));
      cluster
          .handlersOf(cluster.self())
          .register(
              ShareRequest.ApplyRemedy.class,
              (_, respond) ->
                  respond.accept(
                      Optional.of(new PeerRequest.Outcome((short) 0, Optional.empty()))));
      cluster
          .handlersOf(cluster.self())
          .register(
              ShareRequest.FindDead.class,
              (request, respond) -> {
                var records = DeadRecords.all(request.offsets(), DeadRecords.State.UNKNOWN);
                respond.accept(
                    Optional.of(
                        new ShareRequest.FindDead.Response((short) 0, Optional.empty(), records)));
              });
      var record =
          new LocalRecordReader.Entry(
              0, 5, Optional.empty(), Optional.empty(), List.of(), LocalRecordReader.Visible.YES);
      console.node.stored.put(
          new PartitionId(console.broker.topic, 0), new TreeMap<>(Map.of(0L, record)));
      VISIBLE.forEach(it -> console.allow("ann", it));
      permissions.forEach(it -> console.allow("ann", it));
      console.broker.audited.clear();
    }

    static Scene of(Sample sample, Set<ResourcePermission> permissions) {
      var scene = new Scene(permissions);
      if (sample.route().equals("GET findings")) {
        // The doctor connects to live brokers, and these do not exist.
        List.of(1, 2, 3).forEach(scene.console.cluster::fence);
      }
      if (sample.route().equals("POST broker/undrain")) {
        assertThat(scene.console.send("root", "POST broker/drain?broker=3")).startsWith("200");
        scene.console.broker.audited.clear();
      }
      return scene;
    }

    String send(String request) {
      return console.send("ann", request.replace(ID, deleted.toString()));
    }

    /** Returns the state of the metadata, the logs, the groups and the audit log. */
    List<Object> state() {
      var groups =
          console.broker.call(
              ApiKeys.OFFSET_FETCH,
              7,
              new OffsetFetchRequestData().setGroupId(GROUP).setTopics(null));
      return List.of(
          console.cluster.image().endOffset(),
          Map.copyOf(console.broker.partitions.ends),
          groups,
          List.copyOf(console.broker.audited));
    }

    void assertOffered(Sample sample, boolean isOffered) {
      if (!sample.offer().isEmpty()) {
        assertThat(send(sample.offer().getFirst()))
            .contains("\"%s\":%s".formatted(sample.offer().getLast(), isOffered));
      }
    }
  }

  /** This test fails when a route is added. Add a sample for it. */
  @Test
  void everyRouteHasSample() {
    assertThat(samples().stream().map(Sample::route))
        .containsExactlyInAnyOrderElementsOf(new ConsoleFixture(false).api("ann", true).routes());
  }

  @ParameterizedTest
  @Tag("slow")
  @MethodSource("samples")
  void listedPermissionsAreSufficientAndOnlyPostChangesAnything(Sample sample) {
    var scene = Scene.of(sample, sample.needs());
    List<Object> before = scene.state();
    scene.assertOffered(sample, true);

    assertThat(scene.send(sample.request())).startsWith(permittedStatus(sample));

    assertThat(scene.state().equals(before))
        .isEqualTo(sample.route().matches("GET .*|POST schema/check"));
    assertThat(scene.console.broker.audited)
        .allMatch(it -> it.startsWith("User:ann, console at 10.0.0.9 "));
    assertThat(scene.console.broker.handlers.accessLog().denials()).isEmpty();
  }

  @Test
  @Tag("slow")
  void eachListedPermissionIsRequired() {
    assertThat(samples()).allSatisfy(ConsoleRoutesTest::assertEachIsRequired);
  }

  /** The fixture has no mirror, no schema, and no leader for the topic of the registry. */
  private static String permittedStatus(Sample sample) {
    return switch (sample.route()) {
      case "GET mirror", "GET schema" -> "404";
      case "POST schema/register" -> "409 {\"error\":\"the request timed out";
      default -> "200";
    };
  }

  private static void assertEachIsRequired(Sample sample) {
    for (ResourcePermission missing : sample.needs()) {
      Set<ResourcePermission> others = new HashSet<>(sample.needs());
      others.remove(missing);
      var scene = Scene.of(sample, others);
      List<Object> before = scene.state();
      scene.assertOffered(sample, false);

      String response = scene.send(sample.request());

      assertThat(scene.state()).isEqualTo(before);
      var denials = assertThat(scene.console.broker.handlers.accessLog().denials());
      // The first two routes omit what the user may not see, which is no denial.
      switch (sample.route()) {
        case "GET team" -> {
          assertThat(response).startsWith("404").contains("no such team that you may see");
          denials.isEmpty();
        }
        case "GET topic/loss" -> {
          assertThat(response).startsWith("403").contains("hidden without " + missing.operation());
          denials.isEmpty();
        }
        default -> {
          assertThat(response)
              .startsWith("403")
              .containsPattern(
                  "ann does not have the %s permission.*dure acl add ann "
                      .formatted(missing.operation()));
          denials.singleElement().asString().contains("User:ann", "10.0.0.9", missing.name());
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void getAndHeadChangeNothingWithTheParametersOfAnyRoute() {
    assertThat(samples()).allSatisfy(ConsoleRoutesTest::assertGetAndHeadChangeNothing);
  }

  private static void assertGetAndHeadChangeNothing(Sample sample) {
    var scene = Scene.of(sample, sample.needs());
    List<Object> before = scene.state();

    for (String method : List.of("GET", "HEAD")) {
      scene.send(sample.request().replaceFirst("\\w+", method));
    }

    assertThat(scene.state()).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  void everyChangeRequiresTheTopicThatItExpects() {
    for (Sample sample : samples()) {
      if (sample.request().startsWith("POST")) {
        var scene = Scene.of(sample, sample.needs());
        List<Object> before = scene.state();
        String request =
            sample.request() + (sample.request().contains("?") ? "&" : "?") + "expect.topic.";

        assertThat(scene.send(request + TOPIC + "=" + scene.deleted.value()))
            .startsWith("409")
            .contains("\"code\":\"STALE\"");
        assertThat(scene.send(request + DELETED + "=" + scene.deleted.value())).startsWith("409");
        assertThat(scene.state()).isEqualTo(before);
        assertThat(scene.send(request + TOPIC + "=" + scene.console.broker.topic.value()))
            .startsWith(permittedStatus(sample));
      }
    }
  }

  /** The list contains the keys of the records. */
  @Test
  void pendingRecordsAreListedWithThePermissionsOfTheUser() {
    String request = "GET group/pending?group=" + QUEUE;
    String denial = "Listing records requires the Read permission";
    var describer = new Scene(Set.of());
    describer.console.allow("bob", new ResourcePermission(DESCRIBE, ResourceType.GROUP, QUEUE));

    assertThat(describer.send(request)).contains(denial);
    assertThat(describer.console.send("bob", request)).startsWith("200").doesNotContain(TOPIC);
    assertThat(new Scene(Set.of(onTopic(READ, TOPIC))).send(request))
        .startsWith("200")
        .doesNotContain(denial);
  }

  @Test
  void auditLogNamesTheDrainedBroker() {
    var scene = new Scene(Set.of(MAINTAIN));

    scene.send("POST broker/drain?broker=2");

    assertThat(scene.console.broker.audited)
        .singleElement()
        .asString()
        .endsWith("brokers.drained=2");
  }

  @Test
  void subscriptionWithOtherSettingsIsNotReplaced() {
    var scene = new Scene(Set.of(ResourcePermission.onCluster(ALTER_CONFIGS)));
    var all = new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, "all");
    scene.console.cluster.write(
        new MetadataRecord.ConfigChanged(all, "interval.ms", Optional.of("60000")));

    assertThat(scene.send("POST clients/subscribe")).startsWith("409").contains("already exists");
  }

  @Test
  void resetAndItsUndoAreBothAudited() {
    var scene = new Scene(sample("", ApiKeys.OFFSET_COMMIT).needs());

    scene.send("POST group/reset" + RESET);
    scene.send("POST group/undo" + OF_GROUP + "&offsets." + TOPIC + "=0:5:0");

    assertThat(scene.console.broker.audited).hasSize(2);
  }

  @Test
  void deletedTopicIsHiddenFromUserWhoMayNotDescribeIt() {
    var scene = new Scene(Set.of());

    assertThat(scene.console.send("bob", "GET deleted")).contains("\"total\":0");
    assertThat(scene.console.send("bob", "POST deleted/restore?as=a&id=" + scene.deleted))
        .startsWith("409")
        .doesNotContain(DELETED);
  }
}
