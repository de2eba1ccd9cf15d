package io.dure.sim.cost;

import static io.dure.sim.cost.Allowance.ABORTED_SEARCH;
import static io.dure.sim.cost.Allowance.COPY;
import static io.dure.sim.cost.Allowance.EACH_RECORD;
import static io.dure.sim.cost.Allowance.EACH_SEGMENT;
import static io.dure.sim.cost.SizedCluster.FIRST;
import static io.dure.sim.cost.SizedCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.store.Workers;
import io.dure.base.TopicId;
import io.dure.config.BackupKeys;
import io.dure.log.PartitionLog;
import io.dure.mirror.core.MirrorTiming;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistrySchema;
import io.dure.sim.backup.BackupProfile;
import io.dure.sim.broker.BrokerLink;
import io.dure.sim.broker.CompleteBrokers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The requests and tasks of queues, backups, mirrors and the registry. */
final class FeatureScenarios {
  private static final String QUEUE = "queue";
  private static final String MIRROR = "mirror";
  private static final byte REJECT = 3;

  /** Also limits the size of a fetch, which would otherwise be a whole segment. */
  private static final long MIRROR_BYTES_PER_SECOND = 512 << 10;

  /** Little may be copied before the size of segments is set, or a small log has too few. */
  private static final long FIRST_BYTES_PER_SECOND = 16 << 10;

  private FeatureScenarios() {}

  static void registry(SizedCluster site) {
    var requests = new Requests(site);
    var schema = new RegistrySchema("AVRO", "\"string\"", List.of());
    Optional<String> subject = Optional.of(TOPIC);
    var registered =
        (RegistryResponse.Registered)
            requests.send(new RegistryRequest.RegisterSchema(TOPIC, schema));
    int id = registered.entry().id();
    for (RegistryRequest<RegistryResponse> request :
        List.of(
            new RegistryRequest.ReadRegistry(new RegistryQuery.GetById(id, subject, false)),
            new RegistryRequest.DeleteSchemas(TOPIC, Optional.empty(), false),
            new RegistryRequest.AlterRegistryConfig(subject, Optional.of("FULL"), Optional.empty()),
            new RegistryRequest.AlterRegistryMode(subject, Optional.of("READONLY"), false))) {
      assertThat(requests.send(request)).isNotInstanceOf(RegistryResponse.Failure.class);
    }
  }

  static void queues(SizedCluster site) {
    Requests requests = CoordinatorScenarios.memberOf(site, QUEUE);
    requests.set("memberId", "member", "forgottenTopicsData", List.of());
    requests.call(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        "resourceType",
        32,
        "resourceName",
        QUEUE,
        "name",
        "share.isolation.level",
        "value",
        "read_committed");
    requests.call(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        "resourceType",
        32,
        "resourceName",
        QUEUE,
        "name",
        "share.partition.max.record.locks",
        "value",
        "100");
    requests.send(
        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
        "startOffset",
        Content.committedOffsetNear(site.log().endOffset() / 3));
    requests.send(ApiKeys.SHARE_GROUP_HEARTBEAT);
    requests.send(ApiKeys.SHARE_GROUP_DESCRIBE);
    var fetched =
        (ShareFetchResponseData)
            requests.measured(
                ApiKeys.SHARE_FETCH.name,
                () ->
                    requests.call(
                        ApiKeys.SHARE_FETCH,
                        "maxRecords",
                        1,
                        "batchSize",
                        1,
                        "minBytes",
                        1,
                        "maxWaitMs",
                        5_000,
                        "acknowledgementBatches",
                        List.of()),
                ABORTED_SEARCH);
    long offset =
        fetched
            .responses()
            .iterator()
            .next()
            .partitions()
            .getFirst()
            .acquiredRecords()
            .getFirst()
            .firstOffset();
    requests.send(
        ApiKeys.SHARE_ACKNOWLEDGE,
        "shareSessionEpoch",
        1,
        "firstOffset",
        offset,
        "lastOffset",
        offset,
        "acknowledgeTypes",
        REJECT);
    site.restart();
    requests.send(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS);
    requests.send(new AdminRequest.DescribeQueue(QUEUE, true), ABORTED_SEARCH);
    requests.send(
        new AdminRequest.DescribeDeadRecords(
            QUEUE, TOPIC, 0, List.of(offset), Optional.empty(), Optional.of(0L)));
    assertThat(
            requests
                .send(
                    new AdminRequest.RedriveRecords(
                        QUEUE, TOPIC, 0, List.of(offset), Optional.empty()))
                .redriven())
        .isOne();
    assertThat(
            requests
                .send(
                    new AdminRequest.ListQueuedRecords(
                        QUEUE, Optional.empty(), Optional.empty(), false, 5))
                .records())
        .isNotEmpty();
    requests.send(
        new AdminRequest.RemedyRecord(QUEUE, TOPIC, 0, offset, QueuedRecord.Remedy.SKIP, false));
    site.measure("idle queue", () -> site.cluster.runForMs(10_000));
    site.measure(
        "retention of completed records",
        () -> {
          site.configure("share.retention.bytes", 2 * site.size.bytes());
          site.configure("retention.bytes", 1);
          PartitionLog log = site.log();
          site.await("the records are deleted", () -> log.startOffset() > 0);
          site.cluster.runForMs(TaskScenarios.FREE_MS);
        },
        EACH_SEGMENT);
    requests.call(ApiKeys.SHARE_GROUP_HEARTBEAT, "memberEpoch", -1);
    requests.send(ApiKeys.DELETE_SHARE_GROUP_OFFSETS);
  }

  /** Counts only the disks. {@code LongHistoryTest} counts the requests to the store. */
  static void backup(SizedCluster site) {
    var requests = new Requests(site);
    site.configure("backup.enable", false);
    site.settings.put(BackupKeys.URL.key(), BackupProfile.URL);
    site.settings.put(BackupKeys.CHUNK_BYTES.key(), "131072");
    site.restart();
    site.measure(
        "upload",
        () -> {
          site.configure("backup.enable", true);
          takePoint(site, requests);
        },
        EACH_RECORD);
    TaskScenarios.append(site);
    site.restart();
    site.measure("CreateRestorePoint", () -> takePoint(site, requests), ABORTED_SEARCH);
    requests.send(new BackupAdminRequest.DescribeBackup());
    var backup =
        requests
            .send(new BackupAdminRequest.ListRestorePoints(Optional.empty()))
            .clusters()
            .getFirst();
    var point = new PointRef(backup.url(), backup.points().getLast().name());
    PartitionBackup stored =
        requests
            .send(new BackupAdminRequest.DescribeRestorePoint(point))
            .topics()
            .getFirst()
            .partitions()
            .getFirst();
    assertThat(stored.end()).isEqualTo(site.log().endOffset());
    requests.send(
        new BackupAdminRequest.VerifyRestorePoint(
            point.url(), site.partition(), stored, Optional.empty()));
    requests.send(
        new BackupAdminRequest.PurgeFromBackup(
            TOPIC, List.of(point.name()), Optional.empty(), false));
    requests.send(new BackupAdminRequest.AcceptDamage(site.partition(), 0, 1));
    restore(site, requests, point);
    site.measure(
        "offload",
        () -> {
          site.configure("remote.storage.enable", true);
          site.configure("local.retention.bytes", 1);
          takePoint(site, requests);
          PartitionLog log = site.log();
          site.await("the records are offloaded", () -> log.startOffset() > log.endOffset() / 2);
          site.cluster.runForMs(TaskScenarios.FREE_MS);
        },
        EACH_SEGMENT);
    requests.send(new BackupAdminRequest.DescribeTiers(List.of(TOPIC)));
  }

  private static void takePoint(SizedCluster site, Requests requests) {
    site.cluster.runForMs(1_000);
    long requestedMs =
        requests.call(new BackupAdminRequest.CreateRestorePoint(false, false)).requestedMs();
    site.await(
        "a point",
        () ->
            requests
                .call(new BackupAdminRequest.ListRestorePoints(Optional.empty()))
                .clusters()
                .stream()
                .anyMatch(it -> it.points().getLast().timeMs() >= requestedMs));
  }

  private static void restore(SizedCluster site, Requests requests, PointRef point) {
    RestoreOptions options = RestoreOptions.of(List.of(TOPIC)).as("copy").withoutGroups();
    requests.send(
        new BackupAdminRequest.FindRestoreGaps(
            point, options, BackupAdminRequest.FindRestoreGaps.Position.START, true));
    site.measure(
        "RestoreBackup",
        () -> {
          requests.call(new BackupAdminRequest.RestoreBackup(point, options, false));
          site.await("the restore ends", () -> site.image().backup().runningRestore().isEmpty());
        },
        EACH_RECORD,
        COPY);
    assertThat(site.log(FIRST, "copy").endOffset()).isEqualTo(site.log().endOffset());
    takePoint(site, requests);
    UUID id =
        requests
            .call(new BackupAdminRequest.RestoreBackup(point, options.as("canceled"), false))
            .id()
            .orElseThrow();
    site.store.block(lane -> lane == Workers.Lane.READ);
    requests.send(new BackupAdminRequest.ListRestoringTopics(List.of("canceled")));
    requests.send(
        new BackupAdminRequest.AcceptRestoreGaps(id, List.of(new RestoreGap(TOPIC, 0, 0, 1))));
    requests.send(new BackupAdminRequest.CancelRestore(id));
    site.store.block(_ -> false);
  }

  static void mirror(SizedCluster source) {
    var site = new SizedCluster(source.size, 1, source.cluster.scheduler(), 2, source.steps);
    site.brokers.setSource(
        _ ->
            new BrokerLink(
                source.brokers.as(CompleteBrokers.ADMINISTRATOR), (_, _) -> source.brokers.any()),
        MirrorTiming.DEFAULTS);

    var requests = new Requests(site);
    var address = new MirrorSource(source.cluster.sim(FIRST).endpoint().toString(), Map.of());
    source.evictPages();
    requests.send(new MirrorAdminRequest.CheckSource(address, MirrorOptions.DEFAULTS));
    site.measure(
        "CreateMirror",
        () -> {
          requests.call(
              new MirrorAdminRequest.CreateMirror(
                  MIRROR, address, MirrorOptions.DEFAULTS.withRate(FIRST_BYTES_PER_SECOND)));
          site.await("the topic exists", () -> site.image().topic(TOPIC).isPresent());
          site.configure("internal.segment.bytes", source.size.segmentBytes());
          Optional<Long> rate = Optional.of(MIRROR_BYTES_PER_SECOND);
          requests.call(
              new MirrorAdminRequest.AlterMirror(
                  MIRROR, Optional.empty(), rate, Optional.empty(), Optional.empty()));
          awaitCopy(site, source);
        },
        EACH_RECORD,
        COPY);
    requests.send(
        new MirrorAdminRequest.AlterMirror(
            MIRROR, Optional.empty(), Optional.empty(), Optional.of(true), Optional.empty()));
    TaskScenarios.append(source);
    site.restart();
    site.measure(
        "resumption of a mirror",
        () -> {
          requests.call(
              new MirrorAdminRequest.AlterMirror(
                  MIRROR,
                  Optional.empty(),
                  Optional.empty(),
                  Optional.of(false),
                  Optional.empty()));
          awaitCopy(site, source);
        });
    requests.send(new MirrorAdminRequest.DescribeMirrors(Optional.empty()));
    requests.send(new MirrorAdminRequest.ListMissingCopies(MIRROR));
    requests.send(
        new MirrorAdminRequest.VerifyMirror(MIRROR, TOPIC, 0, new UUID(1, 1), 0), EACH_RECORD);
    var promotion =
        new MirrorAdminRequest.SwitchMirror(
            MIRROR, List.of(), false, false, List.of("NO_ACL:" + TOPIC));
    source.evictPages();
    site.measure(
        "RecoverMirror",
        () -> {
          TopicId old = site.partition().topic();
          requests.call(
              new MirrorAdminRequest.RecoverMirror(MIRROR, List.of(TOPIC), MirrorRecovery.RECOPY));
          site.await(
              "a new copy",
              () -> site.image().topic(TOPIC).filter(it -> !it.id().equals(old)).isPresent());
          awaitCopy(site, source);
        },
        EACH_RECORD,
        COPY);
    requests.send(promotion);
    requests.send(new MirrorAdminRequest.CancelPromotion(MIRROR));
    site.measure(
        "promotion",
        () -> {
          requests.call(promotion);
          site.await(
              "the promotion ends",
              () -> site.image().mirrors().mirror(MIRROR).orElseThrow().finished());
        });
    requests.send(new MirrorAdminRequest.DeleteMirror(MIRROR, false));
  }

  private static void awaitCopy(SizedCluster site, SizedCluster source) {
    long end = source.log().endOffset();
    site.await("the records are copied", () -> site.log(FIRST, TOPIC).endOffset() == end);
  }
}
