package io.dure.controller.security;

import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.MetadataCodec;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/** Appends the ACLs, credentials, quotas or join tokens of one command as one atomic batch. */
public final class SecurityRecords {
  /** The same limit as in Kafka. */
  static final int MAX_RECORDS = 10_000;

  /**
   * Ensures that a batch fits into an inter-broker message, regardless of the length of the names
   * in it.
   */
  private static final int MAX_BYTES = 4 << 20;

  private final ControllerContext context;

  public SecurityRecords(ControllerContext context) {
    this.context = context;
  }

  /** Returns why the records cannot be appended; empty if they can. */
  private Optional<CommandResult.Result> rejection(List<MetadataRecord> records) {
    if (records.isEmpty()) {
      return Optional.empty();
    }
    if (records.size() > MAX_RECORDS || bytes(records) > MAX_BYTES) {
      return Optional.of(
          CommandResult.Result.rejected(
              WireError.POLICY_VIOLATION,
              "Unable to perform excessively large batch operation: more than %d changes or %d bytes. Send several requests."
                  .formatted(MAX_RECORDS, MAX_BYTES)));
    }
    return context.memoryRejection(Growth.EXTENSION, records);
  }

  private static long bytes(List<MetadataRecord> records) {
    return records.stream().mapToLong(record -> MetadataCodec.encode(record).length).sum();
  }

  /** Appends the records, or rejects all of them. */
  public CommandResult appendOrReject(List<MetadataRecord> records, CommandResult done) {
    Optional<CommandResult.Result> rejection = rejection(records);
    if (rejection.isPresent()) {
      return new CommandResult.Rejected(rejection.get());
    }
    context.append(records);
    return done;
  }
}
