package io.dure.share.api;

import static io.dure.broker.fetch.PendingFetch.REJECTION_PAUSE_MS;
import static io.dure.security.AclOperation.READ;
import static io.dure.wire.WireError.INVALID_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.security.ResourceType;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.ShareError;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.junit.jupiter.api.Test;

class ShareRequestsTest extends ShareFetchFixture {
  @Test
  void disabledFeatureIsReportedWithTheRemedy() {
    cluster.write(new MetadataRecord.FeatureLevelSet("share.version", 0));
    var response = connection.send(fetch(0, 0)).get();
    assertThat(response.errorCode()).isEqualTo(WireError.UNSUPPORTED_VERSION.code());
    assertThat(response.errorMessage()).contains("upgrade set-level share.version=2");
    assertThat(response.acquisitionLockTimeoutMs()).isZero();
    assertThat(connection.send(acknowledge(1, 0)).get().errorCode())
        .isEqualTo(WireError.UNSUPPORTED_VERSION.code());
  }

  @Test
  void invalidRequestsOpenNoSession() {
    for (ShareFetchRequestData request :
        List.of(
            fetch(0, 0).setGroupId(null),
            fetch(0, 0).setGroupId(""),
            fetch(0, 0).setMemberId(null),
            fetch(0, 0).setMemberId(""),
            fetch(0, 0).setMemberId("m".repeat(37)),
            fetch(0, 0).setShareAcquireMode((byte) 2),
            renewal(fetch(0, 0)).setMaxBytes(1),
            renewal(fetch(0, 0)).setMinBytes(1),
            renewal(fetch(0, 0)).setMaxRecords(1),
            renewal(fetch(0, 0)).setMaxWaitMs(1),
            fetchAcknowledging(0, ACCEPT))) {
      assertThat(connection.errorOf(request)).as("%s", request).isEqualTo(INVALID_REQUEST);
    }
    assertThat(connection.errorOf(fetch(1))).isEqualTo(WireError.SHARE_SESSION_NOT_FOUND);
    assertThat(connection.errorOf(fetch(0).setMemberId("m".repeat(36)))).isEqualTo(WireError.NONE);
  }

  @Test
  void invalidBatchesFailTheirPartition() {
    connection.open(0);
    int epoch = 1;
    for (List<AcknowledgementBatch> batches :
        List.of(
            List.of(batch(5, 4, ACCEPT)),
            List.of(batch(-1, 4, ACCEPT)),
            List.of(batch(0, Long.MAX_VALUE, ACCEPT)),
            List.of(batch(0, 4)),
            List.of(batch(0, 4, ACCEPT, ACCEPT)),
            List.of(batch(0, 4, 5)),
            List.of(batch(0, 4, -1)),
            List.of(batch(0, 4, RENEW)),
            List.of(batch(0, 4, ACCEPT), batch(4, 6, ACCEPT)))) {
      var request = acknowledge(epoch++, 0, batches.toArray(AcknowledgementBatch[]::new));
      assertThat(partitionError(request)).as("%s", batches).isEqualTo(INVALID_REQUEST);
    }
    assertThat(deliveries.calls).isEmpty();
  }

  @Test
  void validBatchesAreDecoded() {
    connection.open(0);
    var request = acknowledge(1, 0, batch(0, 4, 0, 1, 2, 3, 4), batch(5, 99, ACCEPT));
    var response = connection.send(request.setIsRenewAck(true)).get();
    assertThat(response.acquisitionLockTimeoutMs()).isEqualTo(30_000);
    assertThat(deliveries.acknowledged)
        .containsExactly(
            new Acknowledgement(
                0,
                4,
                List.of(
                    Acknowledgement.Type.GAP,
                    Acknowledgement.Type.ACCEPT,
                    Acknowledgement.Type.RELEASE,
                    Acknowledgement.Type.REJECT,
                    Acknowledgement.Type.RENEW)),
            new Acknowledgement(5, 99, List.of(Acknowledgement.Type.ACCEPT)));
  }

  @Test
  void renewalAcquiresNothingAndObeysTheGroupSetting() {
    connection.open(0);
    deliveries.offer(0, 5);
    var allowed = connection.send(renewal(fetchAcknowledging(1, RENEW)));
    assertThat(partitions(allowed).getFirst().acknowledgeErrorCode()).isZero();
    cluster.write(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group("workers"),
            "share.renew.acknowledge.enable",
            Optional.of("false")));
    var rejected = connection.send(renewal(fetchAcknowledging(2, RENEW)));
    assertThat(partitions(rejected).getFirst().acknowledgeErrorCode())
        .isEqualTo(WireError.INVALID_RECORD_STATE.code());
    assertThat(deliveries.calls).containsExactly("acknowledge 0");
  }

  @Test
  void failedAcknowledgementDoesNotFailTheFetch() {
    connection.open(0);
    deliveries.offer(0, 5);
    deliveries.acknowledgeError =
        Optional.of(new ShareError(WireError.INVALID_RECORD_STATE, "The lock has expired."));
    var reply = connection.send(fetchAcknowledging(1, ACCEPT));
    assertThat(summary(reply)).containsExactly("0: 5");
    assertThat(partitions(reply).getFirst().acknowledgeErrorMessage())
        .isEqualTo("The lock has expired.");
  }

  @Test
  void acknowledgementForAnotherBrokerNamesTheLeader() {
    connection.open(0);
    var response = connection.send(acknowledge(1, 2, batch(0, 9, ACCEPT))).get();
    var partition = response.responses().find(orders).partitions().getFirst();
    assertThat(partition.errorCode()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(partition.currentLeader().leaderId()).isEqualTo(3);
    assertThat(response.nodeEndpoints().find(3).rack()).isEqualTo("r3");
    assertThat(deliveries.calls).isEmpty();
  }

  @Test
  void fetchOfOnlyUnknownTopicsIsAnsweredAfterAPause() {
    ShareFetchRequestData request = fetch(0, 0);
    request.topics().find(orders).setTopicId(new Uuid(9, 9));
    var reply = connection.send(request);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(REJECTION_PAUSE_MS);
    assertThat(summary(reply)).containsExactly("0: UNKNOWN_TOPIC_ID");
  }

  @Test
  void everyRequestNeedsReadOnGroupAndTopic() {
    connection.open(0);
    deliveries.offer(0, 5);
    cluster.access = FakeAccess.of(new ResourcePermission(READ, ResourceType.TOPIC, "orders"));
    assertThat(connection.errorOf(fetch(1))).isEqualTo(WireError.GROUP_AUTHORIZATION_FAILED);
    assertThat(connection.send(acknowledge(-1, 0)).get().errorCode())
        .isEqualTo(WireError.GROUP_AUTHORIZATION_FAILED.code());
    cluster.access = FakeAccess.of(new ResourcePermission(READ, ResourceType.GROUP, "workers"));
    assertThat(summary(connection.send(fetch(1).setMaxWaitMs(0))))
        .containsExactly("0: TOPIC_AUTHORIZATION_FAILED");
    assertThat(partitionError(acknowledge(2, 0, batch(0, 9, ACCEPT))))
        .isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED);
    assertThat(deliveries.calls).isEmpty();
  }

  private static ShareFetchRequestData renewal(ShareFetchRequestData request) {
    return request
        .setIsRenewAck(true)
        .setMaxBytes(0)
        .setMinBytes(0)
        .setMaxRecords(0)
        .setMaxWaitMs(0);
  }

  private WireError partitionError(ShareAcknowledgeRequestData request) {
    return WireError.of(
        connection
            .send(request)
            .get()
            .responses()
            .find(orders)
            .partitions()
            .getFirst()
            .errorCode());
  }
}
