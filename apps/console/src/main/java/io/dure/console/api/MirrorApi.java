package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.doctor.Checkup;
import io.dure.doctor.MirrorCheck;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.model.CopySeal;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import io.dure.operations.ClusterClient;
import io.dure.operations.MirrorLookup;
import io.dure.operations.NodeView;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorProblems;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorRow;
import io.dure.rpc.MirrorState;
import io.dure.rpc.MirrorSummary;
import io.dure.rpc.SyncStatus;
import io.dure.text.JsonWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Shows mirrors. A value that is unknown is omitted. */
record MirrorApi(NodeView nodeView) {
  private static final int PARTITIONS_PER_PAGE = 100;
  private static final int MAX_TRANSACTIONS = 100;

  /** The producer ID is text, because it can exceed the precision of JavaScript's numbers. */
  private record Aborted(String topic, int partition, String producerId, long firstOffset) {}

  Response list() {
    List<MirrorReport> mirrors = reports(Optional.empty());
    var json = new JsonWriter().begin();
    json.array("mirrors", into -> mirrors.forEach(it -> writeTotals(into.begin(), it).end()));
    return Response.json(json.end().toString());
  }

  /**
   * Returns a mirror, and a page of the partitions of its topics whose names contain {@code
   * filter}.
   */
  Response one(Query query) {
    String name = query.required("mirror");
    String filter = query.value("filter").orElse("");
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    List<MirrorReport> found = reports(Optional.of(name));
    if (found.isEmpty()) {
      return Response.rejected(404, "mirror " + name + " does not exist");
    }
    MirrorReport mirror = found.getFirst();
    List<MirrorRow> rows = MirrorRow.of(mirror).toList();
    List<MirrorRow> matching =
        rows.stream()
            .filter(it -> it.topic().name().contains(filter))
            .sorted(Comparator.comparingInt(MirrorApi::rank))
            .toList();

    JsonWriter json = writeTotals(new JsonWriter().begin(), mirror);
    json.put("sourceClusterId", mirror.sourceClusterId())
        .put("rateLimit", mirror.options().bytesPerSecond());
    mirror.sync().ifPresent(sync -> json.object("sync", into -> writeSync(into, sync)));
    json.put(
        "findings", FindingsApi.texts(Checkup.sorted(MirrorCheck.of(MirrorProblems.of(mirror)))));
    json.put("remaining", mirror.remaining().stream().map(MirrorFinding::message).toList());
    writeAborted(json, rows);
    json.put("total", matching.size()).put("from", from).put("page", PARTITIONS_PER_PAGE);
    json.array(
        "rows",
        into ->
            matching.stream().skip(from).limit(PARTITIONS_PER_PAGE).forEach(it -> write(into, it)));
    return Response.json(json.end().toString());
  }

  private List<MirrorReport> reports(Optional<String> name) {
    return MirrorLookup.reports(nodeView, name)
        .orElseThrow(() ->
            new ClusterClient.Rejected("this broker did not respond in time; try again shortly"));
  }

  /** Orders the partitions that need attention first. */
  private static int rank(MirrorRow row) {
    return switch (row.summary().state()) {
      case STOPPED -> 0;
      case WAITING -> 1;
      default -> 2;
    };
  }

  /** Returns the seal if the transactions that were open in it have been aborted. */
  private static Stream<CopySeal> failoverSeal(MirrorRow row) {
    return row
        .partition()
        .seal()
        .filter(_ -> row.topic().phase() == MirrorPhase.FAILED_OVER)
        .stream();
  }

  private static Stream<Aborted> aborted(MirrorRow row) {
    String topic = row.topic().name();
    int index = row.partition().index();
    return failoverSeal(row)
        .flatMap(seal -> seal.transactions().stream())
        .map(it -> new Aborted(topic, index, Long.toString(it.producerId()), it.firstOffset()));
  }

  private static JsonWriter writeTotals(JsonWriter json, MirrorReport mirror) {
    MirrorSummary total = MirrorSummary.of(mirror);
    json.put("name", mirror.name())
        .put("source", mirror.bootstrap())
        .put("topics", mirror.topics().size())
        .put("partitions", total.partitions())
        .put("stopped", total.stopped());
    writeSummary(json, total);
    total
        .lag()
        .filter(_ -> total.state() != MirrorState.INCOMPLETE)
        .ifPresent(lag -> json.put("percent", mirror.percentCopied(lag)));
    mirror.sync().ifPresent(sync -> json.put("sourceAhead", MirrorProblems.missingOffsets(sync)));
    return json;
  }

  private static JsonWriter writeSummary(JsonWriter json, MirrorSummary summary) {
    return json.put("state", summary.state())
        .put("bytesPerSecond", summary.bytesPerSecond())
        .put("reason", summary.reason())
        .put("lag", summary.lag())
        .put("behindMs", summary.behindMs())
        .put("contactAgeMs", summary.contactAgeMs());
  }

  private static void writeSync(JsonWriter json, SyncStatus sync) {
    record Grown(String topic, int partition, long end, long sourceEnd) {}
    var grown =
        sync.grown().stream()
            .map(it -> new Grown(it.topic(), it.partition(), it.copiedEnd(), it.sourceEnd()));
    json.put("groups", sync.groups())
        .put("acls", sync.acls())
        .put("offsetsAgeMs", sync.offsetsAgeMs())
        .put("blockers", sync.blockers())
        .put("problems", sync.problems())
        .put("grown", grown.toList());
  }

  private static void writeAborted(JsonWriter json, List<MirrorRow> rows) {
    Stream<CopySeal> seals = rows.stream().flatMap(MirrorApi::failoverSeal);
    json.put("abortedTotal", seals.mapToLong(CopySeal::transactionCount).sum())
        .put("aborted", rows.stream().flatMap(MirrorApi::aborted).limit(MAX_TRANSACTIONS).toList());
  }

  private static void write(JsonWriter json, MirrorRow row) {
    Optional<CopyProgress> progress = row.partition().progress();
    Optional<CopySeal> seal = row.partition().seal();
    json.begin().put("topic", row.topic().name()).put("partition", row.partition().index());
    writeSummary(json.put("leader", row.partition().leader().map(NodeId::value)), row.summary())
        .put("end", seal.map(CopySeal::end).or(() -> progress.map(CopyProgress::end)))
        .put(
            "sourceEnd",
            progress.flatMap(CopyProgress::sourceEnd).or(() -> seal.flatMap(CopySeal::sourceEnd)))
        .end();
  }
}
