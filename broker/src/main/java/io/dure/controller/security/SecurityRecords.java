package io.dure.controller.security;

import io.dure.base.MemoryAllowance.Growth;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataCodec;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/** Appends the ACLs, credentials, quotas or join tokens of one command as one atomic batch. */
final class SecurityRecords {
  /** As in Kafka. */
  static final int MAX_RECORDS = 10_000;

  /** So that a batch fits easily into a message between brokers, whatever the names in it. */
  private static final int MAX_BYTES = 4 << 20;

  private final ControllerContext context;

  SecurityRecords(ControllerContext context) {
    this.context = context;
  }

  /** Why the records cannot be appended; empty if they can. */
  private Optional<CommandResult.Result> refusal(List<MetadataRecord> records) {
    if (records.isEmpty()) {
      return Optional.empty();
    }
    if (records.size() > MAX_RECORDS || bytes(records) > MAX_BYTES) {
      return Optional.of(
          CommandResult.Result.refused(
              WireError.POLICY_VIOLATION,
              "Unable to perform excessively large batch operation: more than %d changes or %d bytes. Send several requests."
                  .formatted(MAX_RECORDS, MAX_BYTES)));
    }
    return context.memoryRejection(Growth.EXTENSION, records);
  }

  private static long bytes(List<MetadataRecord> records) {
    return records.stream().mapToLong(record -> MetadataCodec.encode(record).length).sum();
  }

  /** Appends the records, or refuses all of them. */
  CommandResult appendOrRefuse(List<MetadataRecord> records, CommandResult done) {
    Optional<CommandResult.Result> refusal = refusal(records);
    if (refusal.isPresent()) {
      return new CommandResult.Refused(refusal.get());
    }
    context.append(records);
    return done;
  }
}
