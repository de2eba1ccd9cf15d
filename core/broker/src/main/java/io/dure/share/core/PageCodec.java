package io.dure.share.core;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The stored forms of a page, as described in {@code docs/design/formats.md}. */
final class PageCodec {
  /**
   * The records of a stored page that are in effect.
   *
   * @param from the first offset that no earlier page covers
   * @param dueMs the wall-clock time before which none is due
   */
  record Content(long from, Runs runs, long dueMs, KnownRecords known) {
    ByteBuffer encode() {
      FieldWriter out = new FieldWriter().int8(known.isEmpty() ? 1 : 2).varlong(dueMs);
      if (!known.isEmpty()) {
        known.write(out);
      }
      return out.raw(runs.bytes()).toBuffer();
    }
  }

  private PageCodec() {}

  /** Encodes a page that contains no completed records. */
  static ByteBuffer encode(Page page, ShareSettings settings, KnownRecords known) {
    // With key order, the time of a record depends on other pages.
    long dueMs = settings.keyOrder() ? 0 : page.earliestDueMs();
    return new Content(page.from, page.runs(_ -> true), dueMs, known).encode();
  }

  /**
   * Decodes stored pages, which are in ascending order. After an interrupted write they may overlap
   * and may contain offsets outside the summary. Either version of an offset is valid then, because
   * the write was not confirmed.
   *
   * @throws MalformedData if a page is invalid
   */
  static List<Content> contents(ShareSummary summary, List<SharePage> pages) {
    List<Content> contents = new ArrayList<>();
    long covered = 0;
    for (SharePage page : pages) {
      var in = new FieldReader(page.entries());
      int version = in.int8();
      long dueMs = version > 0 ? in.varlong() : 0;
      KnownRecords known = version == 2 ? KnownRecords.read(in) : KnownRecords.NONE;
      Runs runs =
          switch (version) {
            case 0 -> version0(in, page.from());
            case 1, 2 -> Runs.parse(rest(in));
            default -> throw new MalformedData("unknown version of a share group's page");
          };
      if (!runs.isWithin(page.from(), page.to())) {
        throw new MalformedData("invalid offsets in a share group's page");
      }
      // Later versions ignore the start, or an interrupted redrive would forget a dead record.
      long from = Math.max(Math.max(covered, page.from()), version == 0 ? summary.start() : 0);
      Runs kept = clip(runs, from, summary.end());
      if (kept.size() > 0) {
        var within = new KnownRecords.Builder().add(known.within(from, kept.end()));
        contents.add(new Content(from, kept, dueMs, within.build()));
      }
      covered = Math.max(covered, page.to());
    }
    return contents;
  }

  /** Decodes the {@link #contents}. */
  static PendingRecords decode(ShareSummary summary, List<SharePage> pages) {
    var records = new PendingRecords();
    var known = new KnownRecords.Builder();
    for (Content content : contents(summary, pages)) {
      records.restore(content.from(), content.runs(), content.dueMs());
      known.add(content.known().within(0, Long.MAX_VALUE));
    }
    records.known = known.build();
    return records;
  }

  private static byte[] rest(FieldReader in) {
    byte[] bytes = new byte[in.remaining()];
    in.slice(bytes.length).get(bytes);
    return bytes;
  }

  private static Runs clip(Runs runs, long from, long to) {
    if (runs.isWithin(from, to)) {
      return runs;
    }
    var kept = new Runs.Builder();
    runs.forEach((first, length, code, dueMs) -> {
      long start = Math.max(first, from);
      long end = Math.min(first + length, to);
      if (start < end) {
        kept.run(start, (int) (end - start), code, dueMs);
      }
    });
    return kept.build();
  }

  private static Runs version0(FieldReader in, long from) {
    var runs = new Runs.Builder();
    for (long end = from; in.remaining() > 0; ) {
      long first = end + in.varlong();
      int length = in.varint();
      int code = RecordCode.fromVersion0(in.varint());
      if (first < end || length < 1 || length > Page.MAX_RECORDS || first + length < 0) {
        throw new MalformedData("invalid offsets in a share group's page");
      }
      runs.run(first, length, code, RecordCode.hasTime(code) ? in.varlong() : 0);
      end = first + length;
    }
    return runs.build();
  }
}
