package io.dure.server.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.base.StoredFile;
import io.dure.rpc.AdminRequest.ReadAuditLog;
import io.dure.text.PrintableText;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** One search for the newest matching lines in the files of an {@link AuditFile}. */
final class AuditSearch {
  /** The maximum size of the result. */
  private static final int MAX_CHARS = 512 << 10;

  /** More than any line that was written completely, and less than a string in a response. */
  private static final int MAX_LINE_BYTES = 32_000;

  private static final int READ_BYTES = 256 << 10;

  private final ReadAuditLog query;
  private final int node;
  private final Optional<String> principal;
  private final Optional<Pattern> resource;

  /** The lines of the newer files, and then those of the current file; each oldest first. */
  private final Deque<ReadAuditLog.Line> found = new ArrayDeque<>();

  private final Deque<ReadAuditLog.Line> inFile = new ArrayDeque<>();
  private int chars;
  private boolean isTruncated;
  private long timeMs;

  AuditSearch(ReadAuditLog query, int node) {
    this.query = query;
    this.node = node;
    this.principal = query.user().map(it -> it.startsWith("User:") ? it : "User:" + it);
    // A topic's name also matches its partitions, such as orders-3.
    this.resource =
        query
            .resource()
            .map(it -> Pattern.quote(PrintableText.escape(it)))
            .map(it -> Pattern.compile("(?<![\\w.-])" + it + "(-\\d+)?(?![\\w.-])"));
  }

  /**
   * @param files newest first
   */
  ReadAuditLog.Response in(List<StoredFile> files) {
    for (int i = 0; i < files.size() && !isTruncated; i++) {
      scan(files.get(i));
      while (!inFile.isEmpty()) {
        found.addFirst(inFile.removeLast());
      }
    }
    return new ReadAuditLog.Response(List.copyOf(found), isTruncated, List.of());
  }

  private void scan(StoredFile file) {
    ByteBuffer chunk = ByteBuffer.allocate(READ_BYTES);
    ByteBuffer line = ByteBuffer.allocate(MAX_LINE_BYTES);
    for (long position = 0; file.read(position, chunk.clear()) > 0; position += chunk.limit()) {
      for (chunk.flip(); chunk.hasRemaining(); ) {
        byte next = chunk.get();
        if (next == '\n') {
          add(new String(line.array(), 0, line.position(), UTF_8).replace('\ufffd', '?'));
          line.clear();
        } else if (line.hasRemaining()) {
          line.put(next);
        }
      }
    }
  }

  private void add(String text) {
    if (resource.isPresent()
        && !text.contains(PrintableText.escape(query.resource().orElseThrow()))) {
      return; // much faster than parsing the time
    }
    ReadAuditLog.Line line = parse(text);
    if (line.timeMs() < query.sinceMs()
        || line.timeMs() >= query.untilMs()
        || !principal.stream().allMatch(it -> isBy(it, line.client()))
        || !resource.stream().allMatch(it -> it.matcher(line.change()).find())) {
      return;
    }
    inFile.add(line);
    chars += size(line);
    while (chars > MAX_CHARS || found.size() + inFile.size() > query.limit()) {
      chars -= size(inFile.removeFirst());
      isTruncated = true;
    }
  }

  private static boolean isBy(String principal, String client) {
    return client.startsWith(principal + ", ") || client.startsWith(principal + " at ");
  }

  private static int size(ReadAuditLog.Line line) {
    return line.client().length() + line.change().length();
  }

  /** A line that a crash has damaged is returned whole, with the last time that was read. */
  private ReadAuditLog.Line parse(String text) {
    int space = text.indexOf(' ');
    int colon = text.indexOf(": ");
    try {
      if (space > 0 && colon > space) {
        timeMs = Instant.parse(text.substring(0, space)).toEpochMilli();
        return new ReadAuditLog.Line(
            timeMs, node, text.substring(space + 1, colon), text.substring(colon + 2));
      }
    } catch (DateTimeException e) {
      // The line is damaged.
    }
    return new ReadAuditLog.Line(timeMs, node, "", text);
  }
}
