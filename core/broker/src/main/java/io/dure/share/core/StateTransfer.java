package io.dure.share.core;

import io.dure.base.TopicId;
import io.dure.codec.MalformedData;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.PageCodec.Content;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Prepares and compares the states that move from one topic to another. A state may lose
 * completions on its way, which repeats records, but it never gains one.
 *
 * <p>A state that is too large is cut, like one that exceeds the target's log. A first transfer
 * begins with a reset to the start offset. A later one lowers the stored end if necessary, and then
 * writes as a leader does, so an interruption leaves each offset in its old or its new state.
 *
 * <p>The header marks the state as a <em>copy</em> until a leader has delivered from it. Monitoring
 * loads a standby's share-partitions, which must not stop the mirror from replacing them. A leader
 * leaves the dead letters of a copy to the source.
 */
public final class StateTransfer {
  /** Offsets from {@code from} (inclusive) to {@code to} (exclusive). */
  private record Range(long from, long to) {}

  private StateTransfer() {}

  /**
   * Returns a state for a log that ends at {@code logEnd}, with exact counts, and with pages that
   * cover all offsets without overlapping. If these exceed {@code maxBytes}, the state ends
   * earlier. Of an invalid state, only the start offset remains.
   */
  public static DeliveryState cut(DeliveryState state, long logEnd, long maxBytes) {
    if (state.summary().isEmpty()) {
      return state;
    }
    ShareSummary summary = state.summary().get().truncatedTo(logEnd);
    List<Content> kept = new ArrayList<>();
    long bytes = 0;
    for (Content content : contents(summary, state.pages()).orElse(List.of())) {
      bytes += page(content, 0, 0).sizeBytes();
      if (bytes > maxBytes) {
        return assemble(endingAt(summary, content.from()), kept, state.topics());
      }
      kept.add(content);
    }
    boolean isValid = !kept.isEmpty() || contents(summary, state.pages()).isPresent();
    return assemble(isValid ? summary : endingAt(summary, 0), kept, state.topics());
  }

  /** Cuts the largest states equally, until all fit into {@code maxBytes}. */
  public static <K> Map<K, DeliveryState> fit(Map<K, DeliveryState> states, long maxBytes) {
    Map<K, DeliveryState> fitted = new LinkedHashMap<>(states);
    List<Map.Entry<K, DeliveryState>> ascending = new ArrayList<>(fitted.entrySet());
    ascending.sort(Comparator.comparingLong(it -> it.getValue().sizeBytes()));
    long freeBytes = maxBytes;
    int remaining = ascending.size();
    for (Map.Entry<K, DeliveryState> entry : ascending) {
      long shareBytes = freeBytes / remaining--;
      if (entry.getValue().sizeBytes() > shareBytes) {
        entry.setValue(cut(entry.getValue(), Long.MAX_VALUE, shareBytes));
      }
      freeBytes -= entry.getValue().sizeBytes();
    }
    return fitted;
  }

  private static Optional<List<Content>> contents(ShareSummary summary, List<SharePage> pages) {
    try {
      return Optional.of(PageCodec.contents(summary, pages));
    } catch (MalformedData _) {
      return Optional.empty();
    }
  }

  /** Omits the pages from an offset on. Before the start, these have only dead records. */
  private static ShareSummary endingAt(ShareSummary summary, long offset) {
    ShareSummary cut = summary.truncatedTo(Math.max(offset, summary.start()));
    return offset < cut.end() && cut.deadFrom().isPresent()
        ? cut.withDead(0, cut.end(), cut.incomplete())
        : cut;
  }

  private static DeliveryState assemble(
      ShareSummary summary, List<Content> contents, List<TopicId> topics) {
    List<SharePage> pages = new ArrayList<>();
    long start = summary.end();
    int waiting = 0;
    int dead = 0;
    int archiving = 0;
    for (int i = 0; i < contents.size(); i++) {
      Content content = contents.get(i);
      long to = i + 1 < contents.size() ? contents.get(i + 1).from() : Long.MAX_VALUE;
      pages.add(page(content, i == 0 ? 0 : content.from(), to));
      Runs runs = content.runs();
      start = waiting + archiving > 0 ? start : Math.min(start, runs.firstPending());
      waiting += runs.waiting();
      dead += runs.dead();
      archiving += runs.size() - runs.waiting() - runs.dead();
    }
    if (pages.isEmpty()) {
      pages.add(page(new Content(0, Runs.EMPTY, 0, KnownRecords.NONE), 0, Long.MAX_VALUE));
    }
    var counted =
        new ShareSummary(
            start,
            summary.end(),
            waiting + archiving,
            Math.min(summary.delayed(), waiting),
            archiving,
            waiting > 0 ? summary.nextDueMs() : Optional.empty(),
            summary.failed(),
            summary.deleted(),
            summary.deadFrom().isPresent() ? dead : 0,
            summary.deadFrom(),
            summary.incomplete());
    return new DeliveryState(Optional.of(counted), pages, topics);
  }

  private static SharePage page(Content content, long from, long to) {
    return new SharePage(from, to, content.encode());
  }

  /** Returns whether a state has completed or archived a record that another would deliver. */
  public static boolean completesMore(DeliveryState state, DeliveryState other) {
    Iterator<Range> own = uncompleted(state);
    Range covering = own.next();
    for (Iterator<Range> others = uncompleted(other); others.hasNext(); ) {
      Range range = others.next();
      for (long at = range.from(); at < range.to(); at = covering.to()) {
        while (covering.to() <= at) {
          covering = own.next();
        }
        if (covering.from() > at) {
          return true;
        }
      }
    }
    return false;
  }

  /** Expands one page at a time. The last range has no end. */
  private static Iterator<Range> uncompleted(DeliveryState state) {
    ShareSummary summary = state.summary().orElse(ShareSummary.at(0));
    Optional<List<Content>> contents = contents(summary, state.pages());
    var rest = new Range(contents.isPresent() ? summary.end() : summary.start(), Long.MAX_VALUE);
    List<Supplier<List<Range>>> parts = new ArrayList<>();
    contents.orElse(List.of()).forEach(it -> parts.add(() -> pending(it.runs())));
    parts.add(() -> List.of(rest));
    return parts.stream().flatMap(it -> it.get().stream()).iterator();
  }

  private static List<Range> pending(Runs runs) {
    List<Range> ranges = new ArrayList<>();
    runs.forEach((first, length, code, _) -> {
      if (RecordCode.state(code).isPending()) {
        ranges.add(new Range(first, first + length));
      }
    });
    return ranges;
  }
}
