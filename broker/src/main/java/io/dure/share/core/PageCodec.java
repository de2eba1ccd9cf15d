package io.dure.share.core;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The stored form of a page: a version byte, and then runs of consecutive offsets with the same
 * state. A run is its distance from the previous run or from the page's start, its length, and its
 * failures and kind as {@code failures << 2 | kind}. A run of kind {@link #RETRY} ends with its due
 * time. Locks are not stored. Keys and delivery times are read from the log again.
 */
final class PageCodec {
  private static final int VERSION = 0;

  private static final int WAITING = 0;
  private static final int RETRY = 1;
  private static final int REJECTED = 2;
  private static final int EXHAUSTED = 3;

  private PageCodec() {}

  /** Encodes a page that contains no completed records. */
  static ByteBuffer encode(Page page) {
    var out = new FieldWriter().int8(VERSION);
    long previousEnd = page.from;
    for (int first = 0; first < page.size; ) {
      int code = code(page, first);
      boolean hasTime = (code & 3) == RETRY;
      int end = first + 1;
      while (end < page.size
          && page.offsets[end] == page.offsets[end - 1] + 1
          && code(page, end) == code
          && (!hasTime || page.dueMs[end] == page.dueMs[first])) {
        end++;
      }
      out.varlong(page.offsets[first] - previousEnd).varint(end - first).varint(code);
      if (hasTime) {
        out.varlong(page.dueMs[first]);
      }
      previousEnd = page.offsets[end - 1] + 1;
      first = end;
    }
    return out.toBuffer();
  }

  private static int code(Page page, int index) {
    int failures = new PendingRecord(page, index).failures();
    int kind =
        switch (page.state(index)) {
          case REJECTED -> REJECTED;
          case EXHAUSTED -> EXHAUSTED;
          case UNSCANNED, BLOCKED, DELAYED ->
              failures > 0 && page.dueMs[index] > 0 ? RETRY : WAITING;
          case AVAILABLE, ACQUIRED, COMPLETE -> WAITING;
        };
    return (failures << 2) | kind;
  }

  /**
   * Decodes stored pages, which are in ascending order. After an interrupted write they may overlap
   * and may contain offsets outside the summary. Either version of an offset is valid then, because
   * the write was not confirmed.
   *
   * @throws MalformedData if a page is invalid
   */
  static PendingRecords decode(ShareSummary summary, List<SharePage> pages) {
    var records = new PendingRecords();
    long from = summary.start();
    for (SharePage page : pages) {
      decode(page, from, summary.end(), records);
      from = Math.max(from, page.to());
    }
    return records;
  }

  private static void decode(SharePage page, long from, long to, PendingRecords records) {
    var in = new FieldReader(page.entries());
    if (in.int8() != VERSION) {
      throw new MalformedData("unknown version of a share group's page");
    }
    long end = page.from();
    while (in.remaining() > 0) {
      long first = end + in.varlong();
      int length = in.varint();
      int code = in.varint();
      long dueMs = (code & 3) == RETRY ? in.varlong() : 0;
      if (first < end || length < 1 || length > Page.MAX_RECORDS || first > page.to() - length) {
        throw new MalformedData("invalid offsets in a share group's page");
      }
      end = first + length;
      for (long offset = Math.max(first, from); offset < Math.min(end, to); offset++) {
        PendingRecord record = records.add(offset);
        record.setFailures(code >>> 2);
        record.setDueMs(dueMs);
        if ((code & 3) >= REJECTED) {
          record.setState((code & 3) == REJECTED ? RecordState.REJECTED : RecordState.EXHAUSTED);
        }
      }
    }
  }
}
