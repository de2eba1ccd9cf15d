package io.dure.cli.mirror;

import static io.dure.text.Json.object;

import io.dure.base.NodeId;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorOptions;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorSummary;
import io.dure.rpc.SyncStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The JSON form of a mirror's status. An unknown value is {@code null}. */
final class MirrorJson {
  private MirrorJson() {}

  static Map<String, Object> of(MirrorReport mirror) {
    Optional<SyncStatus> sync = mirror.sync();
    MirrorOptions options = mirror.options();
    Map<String, Object> json =
        object(
            "name", mirror.name(),
            "source", mirror.bootstrap(),
            "sourceClusterId", mirror.sourceClusterId(),
            "paused", mirror.paused(),
            "finished", mirror.finished(),
            "switchPhase", mirror.switchPhase());
    json.putAll(of(MirrorSummary.of(mirror)));
    json.putAll(
        object(
            "sourceProblem",
            sync.flatMap(SyncStatus::sourceProblem),
            "blockers",
            sync.map(SyncStatus::blockers).orElse(List.of()),
            "problems",
            sync.map(SyncStatus::problems).orElse(List.of()),
            "blockerCodes",
            of(sync.map(SyncStatus::blockerCodes).orElse(List.of())),
            "problemCodes",
            of(sync.map(SyncStatus::problemCodes).orElse(List.of())),
            "remaining",
            of(mirror.remaining()),
            "redeliveredRecords",
            mirror.finished()
                ? redelivered(mirror.remaining())
                : sync.filter(it -> it.offsetsAgeMs().isPresent())
                    .flatMap(it -> redelivered(it.problemCodes())),
            "groups",
            sync.map(SyncStatus::groups),
            "offsetsAgeMs",
            sync.flatMap(SyncStatus::offsetsAgeMs),
            "acls",
            sync.map(SyncStatus::acls),
            "grown",
            sync.map(SyncStatus::grown).orElse(List.of()),
            "grownAgeMs",
            sync.flatMap(SyncStatus::grownAgeMs),
            "options",
            object(
                "topics",
                options.topics(),
                "exclude",
                options.excludedTopics(),
                "groups",
                options.groups(),
                "acls",
                options.copyAcls(),
                "wideAcls",
                options.wideAcls(),
                "stopOnDeleted",
                options.stopOnDeleted(),
                "rateLimit",
                options.bytesPerSecond()),
            "topics",
            mirror.topics().stream().map(topic -> of(mirror, topic)).toList()));
    return json;
  }

  private static Map<String, Object> of(MirrorReport mirror, MirrorReport.Topic topic) {
    Map<String, Object> json = object("name", topic.name(), "phase", topic.phase());
    json.putAll(of(MirrorSummary.of(mirror, topic)));
    json.put("partitions", topic.partitions().stream().map(it -> of(mirror, topic, it)).toList());
    return json;
  }

  private static Map<String, Object> of(
      MirrorReport mirror, MirrorReport.Topic topic, MirrorReport.Partition partition) {
    Optional<CopyProgress> progress = partition.progress();
    Map<String, Object> json =
        object(
            "partition",
            partition.index(),
            "leader",
            partition.leader().map(NodeId::value),
            "start",
            progress.map(CopyProgress::start),
            "end",
            progress.map(CopyProgress::end),
            "sourceEnd",
            progress.flatMap(CopyProgress::sourceEnd),
            "skipped",
            progress.map(CopyProgress::skipped));
    json.putAll(of(MirrorSummary.of(mirror, topic, partition)));
    json.put(
        "stop",
        partition
            .stop()
            .filter(_ -> !topic.phase().isWritable())
            .map(stop ->
                object(
                    "cause", stop.cause(),
                    "offset", stop.offset(),
                    "detail", stop.detail(),
                    "remedy", stop.remedy(mirror.name(), topic.name()))));
    return json;
  }

  /** Returns how many completed records the queues deliver again at most, if that is known. */
  static Optional<Long> redelivered(List<MirrorFinding> findings) {
    boolean isKnown =
        findings.stream()
            .noneMatch(it ->
                it.code() == Code.MORE
                    || (it.code() == Code.OFFSETS_NOT_COPIED && it.name().isEmpty()));
    return Optional.of(
            findings.stream()
                .filter(it -> it.code() == Code.RECORDS_REDELIVERED)
                .mapToLong(MirrorFinding::amount)
                .sum())
        .filter(_ -> isKnown);
  }

  record Finding(Code code, MirrorFinding.Kind kind, String name, long amount, String message) {}

  static List<Finding> of(List<MirrorFinding> findings) {
    return findings.stream()
        .map(it -> new Finding(it.code(), it.kind(), it.name(), it.amount(), it.message()))
        .toList();
  }

  private static Map<String, Object> of(MirrorSummary summary) {
    return object(
        "state", summary.state(),
        "reason", summary.reason(),
        "lag", summary.lag(),
        "behindMs", summary.behindMs(),
        "contactAgeMs", summary.contactAgeMs(),
        "bytesPerSecond", summary.bytesPerSecond(),
        "copiedBytes", summary.copiedBytes());
  }
}
