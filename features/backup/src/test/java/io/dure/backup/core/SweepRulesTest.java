package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dure.backup.core.SweepRules.Needs;
import io.dure.base.Modified;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SweepRulesTest {
  private static final PartitionId ID = new PartitionId(new TopicId(new UUID(1, 2)), 0);
  private static final ChunkSeries SERIES = new ChunkSeries(10, 0);
  private static final List<Chunk> SMALL = List.of(chunk(0, 10), chunk(10, 20), chunk(20, 30));
  private static final Chunk MERGED = chunk(0, 30);
  private static final List<Chunk> ALL = Stream.concat(SMALL.stream(), Stream.of(MERGED)).toList();

  private static Chunk chunk(long from, long end) {
    return new Chunk(SERIES, from, end, 0, 0, 100 * (end - from));
  }

  private static Span span(long from, long end) {
    return Span.of("", chunk(end - 1, end), from, end, 0, 0);
  }

  private static RemoteRange range(Span... spans) {
    return new RemoteRange(1, List.of(spans), List.of());
  }

  private static PointNeeds point(long start, long end, RemoteRange range) {
    var local = new PartitionBackup(start, end, Optional.of(chunk(end - 1, end)));
    return new PointNeeds(5, 4, 20, Map.of(ID, local), Map.of(ID, range));
  }

  private static Needs needs(PointNeeds... bounds) {
    return new Needs(
        ID, List.of(bounds), RemoteRange.NONE, Optional.empty(), Optional.empty(), false);
  }

  @Test
  void onlyChunksBelowTheFloorsOfAllBoundsAreUnneeded() {
    assertThat(SweepRules.unneeded(needs(), SMALL)).isEmpty();
    assertThat(SweepRules.unneeded(needs(point(20, 30, range()), point(19, 30, range())), SMALL))
        .containsExactly(chunk(0, 10));
  }

  @Test
  void spanKeepsItsChunksWhateverItsUrlIs() {
    RemoteRange moved =
        range(Modified.of(span(10, 20)).with(RemoteRange.Span::url, "file:///old").get());

    assertThat(SweepRules.unneeded(needs(point(20, 30, moved)), SMALL))
        .containsExactly(chunk(0, 10));
  }

  @Test
  void purgeOutranksTheLoansOfPointsButNotThoseOfPartitions() {
    Optional<BackupFloor> loan = Optional.of(new BackupFloor(SERIES, 10));
    List<PointNeeds> bounds = List.of(point(29, 30, range()));
    Optional<BackupFloor> none = Optional.empty();

    assertThat(SweepRules.unneeded(new Needs(ID, bounds, range(), none, loan, false), SMALL))
        .containsExactly(chunk(0, 10));
    assertThat(SweepRules.unneeded(new Needs(ID, bounds, range(), loan, none, true), SMALL))
        .containsExactly(chunk(0, 10));
    assertThat(SweepRules.unneeded(new Needs(ID, bounds, range(), none, loan, true), SMALL))
        .isEqualTo(SMALL);
  }

  @Test
  void chunksAreReplacedOnlyByOneThatEveryPointCanUse() {
    assertThat(SweepRules.replacements(needs(point(0, 20, range())), ALL)).isEmpty();
    assertThat(SweepRules.replacements(needs(point(20, 30, range(span(0, 20)))), ALL)).isEmpty();
    assertThat(SweepRules.replacements(needs(point(0, 30, range())), ALL))
        .containsExactly(
            new SweepRules.Replacement(/* chunk= */ MERGED, 0, /* named= */ chunk(29, 30), SMALL));
  }

  /** The next point may have a span that was verified with an earlier chunk than its own last. */
  @Test
  void chunksAfterTheRemoteRangeOfABoundAreNotReplaced() {
    var older = new Chunk(new ChunkSeries(9, 0), 0, 5, 0, 0, 100);
    RemoteRange range = range(Span.of("", older, 0, 5, 0, 0));

    assertThat(SweepRules.replacements(needs(point(5, 30, range)), ALL)).isEmpty();
  }

  /** The first upload has failed late, and the second lists a transaction that has ended since. */
  @Test
  void largerUploadOfTheSameOffsetsIsReadAndKept() {
    var repeated = new Chunk(SERIES, 0, 30, 0, 0, MERGED.sizeBytes() + 33);
    List<Chunk> both = List.of(MERGED, repeated);

    assertThat(Chain.from(both, 0)).containsExactly(repeated);
    assertThat(SweepRules.replacements(needs(point(0, 30, range())), both).getFirst().replaced())
        .containsExactly(MERGED);
  }

  @Test
  void lentChunksAreNotReplaced() {
    Optional<BackupFloor> loan = Optional.of(new BackupFloor(SERIES, 0));
    var needs =
        new Needs(ID, List.of(point(0, 30, range())), range(), Optional.empty(), loan, false);

    assertThat(SweepRules.replacements(needs, ALL)).isEmpty();
  }

  /** The larger chunk may be damaged, and so may the named one that shows its history. */
  @Test
  void erasureDoesNotDependOnALargerChunk() {
    Needs needs = needs(point(5, 30, range()));
    Chunk first = SMALL.getFirst();

    assertThat(SweepRules.straddlers(needs, List.of(first, chunk(3, 30))))
        .extracting(SweepRules.Straddler::chunk)
        .contains(first);
    assertThat(SweepRules.replacements(needs, List.of(first, chunk(5, 10), chunk(3, 30))))
        .first()
        .isEqualTo(new SweepRules.Replacement(chunk(5, 10), 5, chunk(5, 10), List.of(first)));
  }

  @Test
  void chunkWithDeletedRecordsIsReplacedByItsRest() {
    Needs needs = needs(point(5, 30, range()));
    List<Chunk> both = List.of(MERGED, chunk(5, 30));

    assertThat(SweepRules.straddlers(needs, List.of(MERGED)))
        .containsExactly(new SweepRules.Straddler(MERGED, 5));
    assertThat(SweepRules.straddlers(needs, both)).isEmpty();
    assertThat(SweepRules.replacements(needs, both).getFirst().replaced()).containsExactly(MERGED);
  }

  @Test
  void chunkThatReachesBeyondTheRemoteRangeLosesItsDeletedRecords() {
    Needs needs = needs(point(20, 30, range(Span.of("", MERGED, 5, 20, 0, 0))));

    assertThat(SweepRules.straddlers(needs, List.of(MERGED))).hasSize(1);
    assertThat(SweepRules.replacements(needs, List.of(MERGED, chunk(5, 30))))
        .containsExactly(
            new SweepRules.Replacement(chunk(5, 30), 5, chunk(5, 30), List.of(MERGED)));
  }

  @Test
  void deletedRecordsLeaveASeriesThatOverlapsTheLowest() {
    var older = new Chunk(new ChunkSeries(9, 0), 0, 20, 0, 0, 100);
    Needs needs = needs(point(20, 30, range(Span.of("", older, 15, 20, 0, 0))));

    assertThat(SweepRules.belowStart(needs, SMALL)).containsExactly(chunk(0, 10));
    assertThat(SweepRules.straddlers(needs, SMALL))
        .containsExactly(new SweepRules.Straddler(chunk(10, 20), 15));
    assertThat(SweepRules.belowStart(needs, List.of(chunk(0, 10).in(new ChunkSeries(11, 0)))))
        .isEmpty();
  }

  @Test
  void logWhoseStartHasMovedBackContinuesNoSeriesOfThePreviousPoint() {
    var older = new Chunk(new ChunkSeries(9, 0), 0, 20, 0, 0, 100);
    PointNeeds point = point(20, 30, range(Span.of("", older, 15, 20, 0, 0)));

    assertThat(point.floorForNext(ID, 15).admits(SERIES, 15)).isTrue();
    assertThat(point.floorForNext(ID, 14).admits(SERIES, 14)).isFalse();
  }

  @Test
  void chunkThatEndsAfterTheNamedOneHidesNoGap() {
    List<Chunk> chunks = List.of(chunk(10, 20), chunk(20, 30), MERGED);

    assertThat(SweepRules.missing(span(0, 30), chunks)).isEmpty();
    assertThat(SweepRules.missing(span(3, 20), chunks))
        .extracting(Span::from, Span::end)
        .containsExactly(tuple(3L, 10L));
  }

  @Test
  void loanLastsAsLongAsTheNewestPointThatNeedsIt() {
    var borrower = new PartitionId(new TopicId(new UUID(3, 4)), 0);
    var origin = new RemoteRange.Origin("file:///any", ID.topic(), SERIES);
    var span =
        new Span("", MERGED, 7, 30, 0, 0, true, List.of(origin), Optional.empty(), List.of());
    var ranges = List.of(new MetadataRecord.RemoteRangeChanged(borrower, range(span)));

    List<Loan> loans = Loan.next(List.of(), 0, ranges, 100);

    assertThat(loans).containsExactly(new Loan(ID, new BackupFloor(SERIES, 7), 100));
    assertThat(Loan.next(loans, 100, List.of(), 200)).isEqualTo(loans);
    assertThat(Loan.next(loans, 101, List.of(), 200)).isEmpty();
  }

  @Test
  void chunksOfAReaderAndRewritesGrowSlowlyWithThePoints() {
    List<Chunk> chunks = new ArrayList<>();
    long rewritten = 0;
    for (int end = 1; end <= 1_000; end++) {
      chunks.add(chunk(end - 1, end));
      for (MergeRules.Run run : MergeRules.runs(List.of(span(0, end)), chunks)) {
        chunks.add(chunk(run.from(), run.last().end()));
        rewritten += run.last().end() - run.from();
      }
      chunks = new ArrayList<>(Chain.from(chunks, 0));
      assertThat(chunks).hasSizeLessThan(30);
    }

    assertThat(rewritten).isLessThan(5 * 1_000);
  }

  @Test
  void runsDoNotCrossAGap() {
    List<Chunk> chunks =
        LongStream.range(0, 37).filter(it -> it != 20).mapToObj(it -> chunk(it, it + 1)).toList();

    assertThat(MergeRules.runs(List.of(span(0, 37)), chunks))
        .extracting(MergeRules.Run::from, it -> it.last().end())
        .containsExactly(tuple(0L, 20L), tuple(21L, 37L));
  }
}
