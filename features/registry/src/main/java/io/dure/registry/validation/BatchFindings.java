package io.dure.registry.validation;

import io.dure.broker.request.RecordChecks.Checked;
import io.dure.broker.request.RecordError;
import io.dure.broker.request.RecordPolicy;
import io.dure.contract.TopicContract;
import io.dure.contract.TopicContract.Violation;
import io.dure.log.format.BatchRecords;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.budget.WorkBudget;
import io.dure.search.SearchedRecord;
import io.dure.search.SearchedRecord.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** Applies a topic's policy to each record of a batch. Used for one run. */
final class BatchFindings {
  private final RecordPolicy policy;
  private final int partition;
  private final List<RecordError> rejected = new ArrayList<>(0);
  private int index = -1;
  private int invalid;
  private String firstReason = "";

  BatchFindings(RecordPolicy policy, int partition) {
    this.policy = policy;
    this.partition = partition;
  }

  Checked check(ByteBuffer batch, TopicContract contract, WorkBudget budget) {
    BatchRecords.Reader reader =
        (record, omittedBytes) -> {
          index++;
          if (omittedBytes > 0) {
            throw new IllegalArgumentException("the record is too large, or has too many headers");
          }
          check(record, contract);
          budget.releaseTo(0);
          return true;
        };
    try {
      budget
          .run(() -> BatchRecords.read(batch, batch.position(), Long.MAX_VALUE, reader))
          .ifPresent(this::failed);
    } catch (WorkBudget.Exhausted e) {
      var _ = failed(e.getMessage() + "; send smaller batches or records");
    }
    return new Checked(invalid, firstReason, rejected, budget.spentSteps());
  }

  /** Counts the current record as invalid, because the check cannot continue. */
  Checked failed(String reason) {
    index = Math.max(0, index);
    add(new Violation("the batch cannot be validated: " + reason), policy.mayReject());
    return new Checked(invalid, firstReason, rejected, 0);
  }

  private void check(Record record, TopicContract contract) {
    List<RecordHeader> headers = headersOf(record);
    Optional<Violation> ofId = Optional.empty();
    if (policy.requiresKeyId() && record.hasKey()) {
      ofId = checkId(RecordPart.KEY, record.key(), headers, contract);
    }
    if (ofId.isEmpty() && policy.requiresValueId() && record.hasValue()) {
      ofId = checkId(RecordPart.VALUE, record.value(), headers, contract);
    }
    if (ofId.isPresent()) {
      add(ofId.get(), true);
    } else if (policy.decodes()) {
      contract
          .check(
              new TopicContract.Candidate(
                  partition,
                  record.timestamp(),
                  Utils.toNullableArray(record.key()),
                  Utils.toNullableArray(record.value()),
                  headers))
          .ifPresent(it -> add(it, policy.contents() == RecordPolicy.Contents.REJECT));
    }
  }

  private static Optional<Violation> checkId(
      RecordPart part, ByteBuffer data, List<RecordHeader> headers, TopicContract contract) {
    return contract.checkId(part, SchemaId.of(part, data, SearchedRecord.lookup(headers)));
  }

  private static List<RecordHeader> headersOf(Record record) {
    return record.headers().length == 0
        ? List.of()
        : Stream.of(record.headers()).map(it -> new RecordHeader(it.key(), it.value())).toList();
  }

  private void add(Violation violation, boolean rejects) {
    if (invalid++ == 0) {
      firstReason = violation.reason();
    }
    if (rejects && rejected.size() < RecordError.MAX_LISTED) {
      rejected.add(new RecordError(index, violation.text()));
    }
  }
}
