package io.dure.share.api;

import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.wire.WireRecords.Part;
import java.util.Optional;

/** What a response reports for one partition. Confined to the connection's event loop. */
final class PartitionResult {
  Optional<ShareError> acknowledgeError = Optional.empty();
  Optional<ShareError> fetchError = Optional.empty();

  /** The acquired records, once their grant is confirmed. */
  Optional<Acquisition.Records> records = Optional.empty();

  static long sizeBytes(Acquisition.Records acquired) {
    long bytes = 0;
    for (Part part : acquired.batches()) {
      bytes += part.sizeBytes();
    }
    return bytes;
  }

  long recordBytes() {
    return records.map(PartitionResult::sizeBytes).orElse(0L);
  }

  /** Removes the records from the response and unlocks them. */
  void abandonRecords() {
    records.ifPresent(acquired -> acquired.grant().abandon());
    records = Optional.empty();
  }
}
