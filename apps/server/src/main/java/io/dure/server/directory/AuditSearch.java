package io.dure.server.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.base.StoredFile;
import io.dure.rpc.AdminRequest.ReadAuditLog;
import io.dure.text.PrintableText;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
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
    // A topic's name also matches its partitions, such as orders-3. A leading literal is fastest.
    this.resource =
        query
            .resource()
            .map(it -> Pattern.quote(PrintableText.escape(it)))
            .map(it -> Pattern.compile(it + "(?<![\\w.-]" + it + ")(-\\d+)?(?![\\w.-])"));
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
    byte[] chunk = new byte[READ_BYTES];
    long position = 0;
    for (int count = READ_BYTES; count == READ_BYTES; ) {
      count = file.read(position, ByteBuffer.wrap(chunk));
      int start = 0;
      for (int i = 0; i < count; i++) {
        if (chunk[i] == '\n' || i - start == MAX_LINE_BYTES) {
          add(new String(chunk, start, i - start, UTF_8).replace('\ufffd', '?'));
          start = i + 1;
        }
      }
      position += start; // the next chunk starts with the incomplete line
    }
  }

  private void add(String text) {
    ReadAuditLog.Line line = parse(text);
    if (line.timeMs() < query.sinceMs()
        || line.timeMs() >= query.untilMs()
        || (principal.isPresent() && !isBy(principal.get(), line.client()))
        || (resource.isPresent() && !resource.get().matcher(line.change()).find())) {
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
    return client.startsWith(principal)
        && (client.startsWith(", ", principal.length())
            || client.startsWith(" at ", principal.length()));
  }

  private static int size(ReadAuditLog.Line line) {
    return line.client().length() + line.change().length();
  }

  /** A line that a crash has damaged is returned whole, with the last time that was read. */
  private ReadAuditLog.Line parse(String text) {
    int space = text.indexOf("Z ") + 1;
    int colon = text.indexOf(": ");
    try {
      if ((space == 20 || space == 24) && colon > space) {
        // Instant.parse would take most of the time of a search.
        IntUnaryOperator field = at -> Integer.parseInt(text, at, at + 2, 10);
        LocalDateTime time =
            LocalDate.of(Integer.parseInt(text, 0, 4, 10), field.applyAsInt(5), field.applyAsInt(8))
                .atTime(field.applyAsInt(11), field.applyAsInt(14), field.applyAsInt(17));
        int millis = space == 24 ? Integer.parseInt(text, 20, 23, 10) : 0;
        timeMs = time.toEpochSecond(ZoneOffset.UTC) * 1_000 + millis;
        return new ReadAuditLog.Line(
            timeMs, node, text.substring(space + 1, colon), text.substring(colon + 2));
      }
    } catch (DateTimeException | NumberFormatException e) {
      // The line is damaged.
    }
    return new ReadAuditLog.Line(timeMs, node, "", text);
  }
}
