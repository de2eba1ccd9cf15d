package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.store.Workers;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.PartitionBackup;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.FindRestoreGaps;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.sim.store.FaultyStore;
import io.dure.wire.WireError;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the requests to the store for histories of different lengths. */
@Tag("slow")
class LongHistoryTest {
  private static final RestoreOptions AS_COPY = RestoreOptions.of(List.of("t")).as("copy");
  private static final int YEAR = 105_000;

  private static LongHistory ascending(int chunks) {
    return new LongHistory(chunks, LongHistory::ascendingMs).settled();
  }

  @Test
  void yearOfObjectsAtMostDoublesTheRequestsOfALookupAndOfARestore() {
    LongHistory small = ascending(1_000);
    LongHistory large = ascending(YEAR);

    assertThat(large.worstLookup()).isBetween(1L, 2 * small.worstLookup());
    assertThat(large.costOf(LongHistoryTest::restore).requests())
        .isBetween(1L, 2 * small.costOf(LongHistoryTest::restore).requests());
    assertThat(large.site.image().backup().remoteOf(large.site.partition("copy")).sections())
        .isEqualTo(large.range().sections());
  }

  @Test
  void tenTimesTheObjectsCostNoMore() {
    Map<String, Consumer<LongHistory>> actions = new LinkedHashMap<>();
    actions.put("an idle cluster", it -> it.site.cluster.runForMs(3_000));
    actions.put(
        "the status",
        it -> it.site.call(() -> it.site.brokers.call(new BackupAdminRequest.DescribeBackup())));
    actions.put(
        "the list",
        it ->
            it.site.call(() ->
                it.site.brokers.call(new BackupAdminRequest.ListRestorePoints(Optional.empty()))));
    actions.put("a fetch", LongHistoryTest::fetch);
    actions.put("a step of verify", LongHistoryTest::verify);
    actions.put("DeleteRecords", it -> it.site.deleteRecords("t", 5));
    actions.put("a fetch at a gap", LongHistoryTest::fetchAtGap);
    LongHistory small = ascending(3_000);
    LongHistory large = ascending(30_000);

    actions.forEach((name, action) -> {
      FaultyStore.Counts expected = small.costOf(action);
      FaultyStore.Counts actual = large.costOf(action);

      assertThat(actual.requests()).as(name).isLessThanOrEqualTo(expected.requests() * 5 / 4);
      assertThat(actual.bytes()).as(name).isLessThanOrEqualTo(expected.bytes() * 5 / 4);
    });
  }

  @Tag("soak")
  @Test
  void unorderedTimestampsAndADeletedOutlierNeedFewRequests() {
    long[] timestamps = new Random(1).longs(20_000, -3_000, 3_000).toArray();
    Arrays.setAll(
        timestamps, i -> LongHistory.ascendingMs(i / 5_000 == 2 ? -i : i + timestamps[i]));
    timestamps[3] = LongHistory.ascendingMs(YEAR);
    LongHistory history = new LongHistory(timestamps.length, it -> timestamps[(int) it]).settled();
    assertThat(history.worstLookup()).isLessThanOrEqualTo(4);

    history.site.deleteRecords("t", 4);

    assertThat(history.worstLookup()).isLessThanOrEqualTo(6);
  }

  @Tag("soak")
  @Test
  void slowLookupWithoutAnIndexFinishesAndIsSharedByItsRetries() {
    LongHistory history = ascending(20_000);
    ScriptedCluster site = history.site;
    history.fill(19_990);
    site.store.block(Workers.Lane.UPLOAD::equals);
    Partitions leader = history.partitionsOf(site.admin.awaitLeader(history.id()));
    history.request(
        history.range().map(Span::withoutIndex),
        site.image().partition(history.id()).orElseThrow().epoch(),
        Optional.empty());
    site.store.setLatency(new FaultyStore.Latency(2_000_000, 0));
    try {
      FaultyStore.Counts cost =
          history.costOf(_ -> {
            leader.locate(
                history.id(),
                new Locate.AtTime(LongHistory.ascendingMs(19_990), Isolation.READ_UNCOMMITTED),
                -1,
                Runnable::run,
                _ -> {});
            site.cluster.runForMs(31_000);
            history.lookUpTimeOf(19_990);
          });
      assertThat(cost.requests()).isEqualTo(20 + 2);
    } finally {
      site.store.close();
    }
  }

  @Test
  void quickSearchSaysWhatItOmitsAndADryRunFindsEveryGap() {
    LongHistory history = ascending(5_000);
    history.objects().remove(history.placeholderAt(4_000));

    FindRestoreGaps.Response quick = findGaps(history, true);

    assertThat(quick.gaps()).isEmpty();
    assertThat(quick.notices()).singleElement().asString().contains("--dry-run");
    assertThat(findGaps(history, false).gaps())
        .map(RestoreGap.Found::gap)
        .containsExactly(new RestoreGap("t", 0, 4_000, 4_001));
  }

  @Tag("soak")
  @Test
  void retentionOfManyChunksContinuesWithoutAnotherPoint() {
    LongHistory history = ascending(1_000);
    history.fill(0, 130);
    history.site.configure(
        "t",
        "retention.ms",
        Long.toString(history.site.wallMs() - LongHistory.ascendingMs(120) + 100_000));

    history.site.point();

    history.site.await("the expiry", () -> history.range().spans().getFirst().from() == 120);
    history.lookUpTimeOf(500);
  }

  private static void fetch(LongHistory history) {
    history.fill(1_000, 1_030);
    assertThat(history.read(history.id(), 1_000)).isInstanceOf(Partitions.ReadOutcome.Found.class);
    history.site.cluster.runForMs(100);
  }

  private static void fetchAtGap(LongHistory history) {
    history.fill(499);
    history.fill(501);
    history.objects().remove(history.placeholderAt(500));
    assertThat(history.errorAt(500)).isEqualTo(WireError.KAFKA_STORAGE_ERROR);
    history.site.await("the finding", () -> history.damage().equals(List.of("t:500-501!")));
  }

  private static void verify(LongHistory history) {
    history.fill(100, 105);
    Span span = history.range().spans().getFirst();
    var request =
        new BackupAdminRequest.VerifyRestorePoint(
            history.site.url(),
            history.id(),
            new PartitionBackup(100, 105, Optional.of(span.last())),
            Optional.of(span));
    assertThat(history.site.call(() -> history.site.brokers.call(request)).bytes()).isPositive();
  }

  private static StoredPoint newest(ScriptedCluster site) {
    return site.read(site.points().getLast());
  }

  private static FindRestoreGaps.Response findGaps(LongHistory history, boolean isQuick) {
    var request =
        new FindRestoreGaps(
            newest(history.site).ref(), AS_COPY, FindRestoreGaps.Position.START, isQuick);
    FindRestoreGaps.Response response = history.site.call(() -> history.site.brokers.call(request));
    assertThat(response.isComplete()).isTrue();
    return response;
  }

  /** Holds back the point that follows the restore, whose sweep lists all keys. */
  private static void restore(LongHistory history) {
    ScriptedCluster site = history.site;
    site.pause((_, request) -> request instanceof BackupRequest.Authorize);
    history.fill(0, 20);
    assertThat(findGaps(history, true).gaps()).isEmpty();
    site.restore(newest(site), AS_COPY);
    site.awaitRestore();
    site.produce("copy", "k=new");
  }
}
