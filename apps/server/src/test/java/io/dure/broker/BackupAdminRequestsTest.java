package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.store.Content;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.FakeAccess;
import io.dure.metadata.Access;
import io.dure.metadata.backup.BackupChange;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.BackupAdminRequest.ClusterBackup;
import io.dure.rpc.BackupAdminRequest.DescribeRestorePoint;
import io.dure.rpc.BackupAdminRequest.ListRestorePoints;
import io.dure.rpc.BackupAdminRequest.RestoreBackup;
import io.dure.rpc.BackupAdminRequest.VerifyRestorePoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the requests that name a backup, on a store in memory. */
class BackupAdminRequestsTest {
  private static final String URL = "file:///backup";
  private static final String OTHER = "o".repeat(22);
  private static final TopicId TOPIC = new TopicId(new UUID(5, 5));
  private static final PointRef POINT = new PointRef(URL + "/" + OTHER, Keys.pointName(0));

  private final AuthorizationFixture fixture = new AuthorizationFixture();

  BackupAdminRequestsTest() {
    write(POINT.url());
    RealController.attach(fixture.cluster);
  }

  private void write(String url) {
    var last = new Chunk(ChunkSeries.NONE, 0, 5, 0, 0, 100);
    var topic =
        new RestorePoint.Topic(
            TOPIC,
            "saved",
            "saved",
            RestorePoint.Kind.USER,
            -1,
            Map.of(),
            List.of(new PartitionBackup(2, 5, Optional.of(last))));
    var source = new BackupChange.Source(OTHER, 0, false);
    new RestorePoint(
            source,
            0,
            -1,
            1,
            0,
            List.of(topic),
            Map.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(),
            Map.of())
        .write(fixture.buckets.open(url));
  }

  private Object call(AdminRequest<?> request) {
    return fixture.call(request, Access.ALL);
  }

  private void assertRejected(AdminRequest<?> request, String reason) {
    assertThat(call(request).toString()).as(request.toString()).contains("INVALID_REQUEST", reason);
  }

  private static RestoreBackup restore(PointRef point, String topic, String newName) {
    return new RestoreBackup(
        point, RestoreOptions.of(List.of(topic)).as(newName).withoutGroups(), false);
  }

  private List<ClusterBackup> list(String url) {
    return ((ListRestorePoints.Response) call(new ListRestorePoints(Optional.of(url)))).clusters();
  }

  @Test
  void invalidLocationIsRejectedAndItsCredentialsAreNotRepeated() {
    for (String url :
        List.of(
            "",
            " ",
            "/backup",
            "file://backup",
            "file:////",
            "file:///a\nb",
            "s3://",
            "s3://key:hunter2@bucket/prefix",
            "s3://key:hunter2/x@bucket/prefix",
            "s3://bucket/prefix?signature=hunter2")) {
      var point = new PointRef(url, POINT.name());
      assertRejected(new ListRestorePoints(Optional.of(url)), "must be s3://");
      assertRejected(new DescribeRestorePoint(point), "must be s3://");
      assertRejected(restore(point, "saved", "copy"), "must be s3://");
      fixture.call(restore(point, "saved", "copy"), FakeAccess.of());
    }
    assertThat(fixture.audited).noneMatch(it -> it.contains("hunter2"));
  }

  @Test
  void unknownPointIsRejected() {
    for (String name : List.of("", "../claims", "latest", "x".repeat(10_000))) {
      assertRejected(new DescribeRestorePoint(new PointRef(URL, name)), "not the name");
    }
    assertRejected(new DescribeRestorePoint(new PointRef(URL, POINT.name())), "is missing");
  }

  @Test
  void clustersUnderOnePrefixAreListedSeparately() {
    String own = fixture.cluster.image().clusterIdText();
    write(URL + "/" + own);
    write(URL + "/not-a-cluster");
    for (int i = 0; i < 500; i++) {
      fixture.buckets.open(POINT.url()).put("log/" + i, Content.EMPTY);
    }
    fixture.buckets.open(URL).put("README", Content.EMPTY);

    assertThat(list(URL + "//"))
        .map(it -> it.url() + " " + it.isOwn() + " " + it.points().size())
        .containsExactly(URL + "/" + own + " true 1", POINT.url() + " false 1");
    assertThat(list(POINT.url())).map(ClusterBackup::clusterId).containsExactly(OTHER);
    assertThat(list("file:///empty")).isEmpty();

    for (int i = 0; i < 100; i++) {
      fixture.buckets.open(URL).put("file" + i, Content.EMPTY);
    }
    assertRejected(new ListRestorePoints(Optional.of(URL)), "Append the ID");
  }

  @Test
  void verificationOutsideThePointIsRejected() {
    var partition = new PartitionId(TOPIC, 0);
    var last = Optional.of(new Chunk(new ChunkSeries(1, 0), 2, 5, 0, 0, 100));
    for (var rest :
        List.of(
            new PartitionBackup(-1, 5, last),
            new PartitionBackup(2, 6, last),
            new PartitionBackup(5, 5, Optional.empty()))) {
      assertRejected(
          new VerifyRestorePoint(POINT.url(), partition, rest, Optional.empty()), "no such");
    }

    var request =
        new VerifyRestorePoint(
            POINT.url(), partition, new PartitionBackup(2, 5, last), Optional.empty());
    var response = (VerifyRestorePoint.Response) call(request);
    assertThat(response.damage().orElseThrow()).contains(POINT.url() + "/log/", "is missing");
    assertThat(response.nextOffset()).isEqualTo(5);
  }

  @Test
  void restoreNeverReplacesATopic() {
    assertRejected(new RestoreBackup(POINT, RestoreOptions.CLUSTER, false), "already has topics");
    assertRejected(restore(POINT, "saved", AuthorizationFixture.TOPIC), "exists");
    assertRejected(restore(POINT, "saved", "__consumer_offsets"), "internal topic");
    assertRejected(restore(POINT, "saved", "../x"), "name is invalid");
    assertRejected(restore(POINT, "unknown", "copy"), "has no topic");
    assertThat(fixture.cluster.image().backup().restore()).isEmpty();
  }

  private static RestoreBackup dryRun(RestoreOptions options) {
    return new RestoreBackup(POINT, options, true);
  }

  private static RestoreOptions selecting(List<String> topics, String... excluded) {
    Optional<String> none = Optional.empty();
    return new RestoreOptions(
        none, none, Map.of(), false, topics, List.of(excluded), Optional.of(true), false);
  }

  @Test
  void ambiguousOrMisspelledSelectionIsRejected() {

    assertRejected(dryRun(selecting(List.of("saved", "b")).as("copy")), "exactly one --topic");
    assertRejected(dryRun(selecting(List.of("saved"), "b")), "cannot be combined");
    assertRejected(dryRun(selecting(List.of("saved", "b"))), "has no topic 'b'");
    assertRejected(dryRun(selecting(List.of(), "saved")), "already has topics");
    assertRejected(
        dryRun(selecting(List.of(), AuthorizationFixture.TOPIC, "svaed")), "has no topic 'svaed'");
  }

  @Test
  void onlyAStartedRestoreIsAudited() {
    RestoreBackup request = restore(POINT, "saved", "copy");
    assertThat(call(new RestoreBackup(POINT, request.options(), true)))
        .isInstanceOf(RestoreBackup.Response.class);
    assertThat(fixture.cluster.image().backup().restore()).isEmpty();
    assertThat(fixture.audited).isEmpty();

    call(request);
    assertRejected(restore(POINT, "saved", "second"), "Another restore");

    assertThat(fixture.audited)
        .singleElement()
        .asString()
        .endsWith(
            "started to restore topic saved as copy from point 19700101T000000.000Z of "
                + POINT.url());
  }
}
