package io.dure.mirror.copy;

import io.dure.log.format.BatchFormat;
import io.dure.mirror.core.Fetched;
import io.dure.mirror.core.SourceBatches;
import io.dure.mirror.source.SourceMetadata;
import io.dure.model.CopyStop;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies the partitions of one fetch response to their copiers.
 *
 * @param afterwards the broker's metadata after the fetch, if the fetch named its topics
 */
record FetchOutcomes(
    Fetcher.Contact contact,
    long receivedWallMs,
    FetchMemory.Reservation memory,
    Optional<SourceMetadata> afterwards) {

  /** Returns whether the partition was fetched successfully. */
  boolean apply(Route route, FetchResponseData.PartitionData data) {
    PartitionCopier copier = route.copier;
    if (afterwards.isPresent() && !confirmTopic(route, afterwards.get())) {
      return false;
    }
    long offset = copier.copy().fetchOffset().orElseThrow();
    if (data.errorCode() == WireError.OFFSET_OUT_OF_RANGE.code()) {
      route.onOutOfRange(offset);
      return false;
    }
    if (data.errorCode() == WireError.KAFKA_STORAGE_ERROR.code()
        || data.errorCode() == WireError.CORRUPT_MESSAGE.code()) {
      route.onStorageError(errorText(data.errorCode()), contact.receivedMs());
      return false;
    }
    if (data.errorCode() != 0) {
      route.fail(errorText(data.errorCode()));
      return false;
    }
    if (data.divergingEpoch().epoch() >= 0 || data.divergingEpoch().endOffset() >= 0) {
      route.fail("The source's log differs from the copy.");
      copier.update(it -> it.onDiverged(data.divergingEpoch().endOffset()));
      return false;
    }
    if (data.preferredReadReplica() >= 0) {
      route.fail("The source redirects consumers to a follower, which mirrors do not support.");
      return false;
    }
    if (data.logStartOffset() < 0 || data.logStartOffset() > data.highWatermark()) {
      route.fail("The source did not report valid log start and end offsets.");
      return false;
    }
    if (copier.copy().isComparing() && data.highWatermark() <= offset) {
      // The source has lost the last batch, or its new leader has yet to commit it.
      route.onOutOfRange(offset);
      return false;
    }
    ByteBuffer batches = WireRecords.bytes(data);
    if (!limitToKnownEpochs(route, batches)) {
      return false;
    }
    route.confirm(offset, data.highWatermark(), contact);
    copier.onFetched(
        new Fetched(
            batches,
            data.logStartOffset(),
            data.highWatermark(),
            contact.sentWallMs(),
            receivedWallMs),
        memory);
    return true;
  }

  /**
   * Cuts the response before the first batch of a later epoch than that of the source's leader, and
   * fails the partition if nothing remains to be copied. The checksum does not cover the epoch, so
   * it may be corrupt. The metadata may also be stale, because a former leader of Dure serves the
   * committed records of its successor.
   */
  private static boolean limitToKnownEpochs(Route route, ByteBuffer batches) {
    OptionalInt later = SourceBatches.findLaterEpoch(batches, route.leaderEpoch());
    if (later.isEmpty()) {
      return true;
    }
    int at = later.getAsInt();
    long comparedBytes =
        route.copier.copy().isComparing() ? BatchFormat.sizeBytes(batches, batches.position()) : 0;
    if (at > batches.position() + comparedBytes) {
      batches.limit(at);
      return true;
    }
    route.fail(
        "The source reports leader epoch %d, but has sent a batch of leader epoch %d for offset %d. If this persists, the batch is corrupt. Repair the source's replica, or move its leadership."
            .formatted(
                route.leaderEpoch(),
                BatchFormat.leaderEpoch(batches, at),
                BatchFormat.baseOffset(batches, at)));
    return false;
  }

  /** Returns whether the source still has the mirrored topic. Otherwise, fails the partition. */
  static boolean confirmTopic(Route route, SourceMetadata metadata) {
    PartitionCopier copier = route.copier;
    SourceMetadata.Topic topic = metadata.topics().get(copier.topic().name());
    if (topic == null) {
      route.fail("The topic does not exist on the source, or the mirror may not describe it.");
      return false;
    }
    if (copier.topic().isReplacedBy(topic.id())) {
      String detail = "The topic was deleted on the source and created again.";
      route.fail(detail);
      copier.update(it -> it.stop(new CopyStop(CopyStop.Cause.TOPIC_RECREATED, it.end(), detail)));
      return false;
    }
    return true;
  }

  static String errorText(short code) {
    return code == WireError.TOPIC_AUTHORIZATION_FAILED.code()
        ? "The source denies access to the topic. Grant READ on it to the mirror's user."
        : "The source rejected the fetch with %s.".formatted(Errors.forCode(code).name());
  }
}
