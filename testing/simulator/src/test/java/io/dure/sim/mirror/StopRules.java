package io.dure.sim.mirror;

import io.dure.model.CopyStop;

/** A partition stops only for a cause that has occurred on the source. */
final class StopRules {
  private static final String RULE = "a partition stops only for its real cause";

  private StopRules() {}

  /** Checks a new stop, and returns the case that it covers. */
  static Coverage.Case check(CopiedLog copy, CopyStop stop) {
    SourceTopic topic = copy.topic.original;
    SourceLog log = copy.original;
    boolean hasOccurred =
        switch (stop.cause()) {
          case SOURCE_TRUNCATED -> log.servedTruncatedUs >= copy.topic.createdUs;
          case TOPIC_RECREATED -> topic.deleted;
          case RECORDS_DELETED ->
              log.start() > stop.offset() && stop.offset() >= copy.committedEnd();
          case COMPACTION_MISSED -> topic.expiresTombstones() && log.hasHoles();
          case INVALID_BATCH -> log.servedCorrupt;
          case RECORDS_DIFFER -> ReportRules.mayDiffer(copy);
          case OLD_FORMAT -> false;
        };
    copy.require(hasOccurred, RULE, stop::toString);
    return switch (stop.cause()) {
      case SOURCE_TRUNCATED -> Coverage.Case.STOPS_AFTER_TRUNCATION;
      case TOPIC_RECREATED -> Coverage.Case.STOPS_AFTER_RECREATION;
      case RECORDS_DELETED -> Coverage.Case.STOPS_AFTER_DELETION;
      case COMPACTION_MISSED -> Coverage.Case.STOPS_AFTER_COMPACTION;
      case INVALID_BATCH, OLD_FORMAT, RECORDS_DIFFER -> Coverage.Case.STOPS_AFTER_CORRUPTION;
    };
  }
}
