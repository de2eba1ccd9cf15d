package io.dure.server.directory;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.base.PrintableText;
import io.dure.broker.request.Audit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: the append-only file {@code audit.log} in the data directory, with one line per
 * change. A full file is renamed to {@code audit.log.1}, and older files move up. Thread-safe.
 */
public final class AuditFile implements Audit {
  private static final Logger log = LoggerFactory.getLogger(AuditFile.class);
  private static final String NAME = "audit.log";
  private static final long MAX_FILE_BYTES = 16 << 20;
  private static final int ROTATED_FILES = 4;

  /** Limit how much of the log a single request can displace. */
  private static final int MAX_LINES_PER_WRITE = 1_000;

  private static final int MAX_CLIENT_LENGTH = 300;
  private static final int MAX_MESSAGE_LENGTH = 4_000;

  private final Disk disk;
  private final Clock clock;
  private final long maxFileBytes;

  public AuditFile(Disk disk, Clock clock) {
    this(disk, clock, MAX_FILE_BYTES);
  }

  AuditFile(Disk disk, Clock clock, long maxFileBytes) {
    this.disk = disk;
    this.clock = clock;
    this.maxFileBytes = maxFileBytes;
  }

  @Override
  public void writeAll(String client, List<String> messages) {
    if (messages.isEmpty()) {
      return;
    }
    // One line per request, so that a bulk change does not flood the broker's log.
    log.info(
        "audit: {}{}",
        entry(client, messages.getFirst()),
        messages.size() == 1 ? "" : " (and %d more)".formatted(messages.size() - 1));
    var lines = new StringBuilder();
    messages.stream().limit(MAX_LINES_PER_WRITE).forEach(it -> lines.append(line(client, it)));
    if (messages.size() > MAX_LINES_PER_WRITE) {
      lines.append(
          line(client, "made %d more changes".formatted(messages.size() - MAX_LINES_PER_WRITE)));
    }
    append(lines.toString());
  }

  private String line(String client, String message) {
    return "%s %s\n".formatted(Instant.ofEpochMilli(clock.wallMs()), entry(client, message));
  }

  private static String entry(String client, String message) {
    // Client IDs are arbitrary text, so their control characters must not start a new line.
    return PrintableText.escape(
        shorten(client, MAX_CLIENT_LENGTH) + ": " + shorten(message, MAX_MESSAGE_LENGTH));
  }

  /** Removes the middle of a long text, so that a client's address remains. */
  private static String shorten(String text, int length) {
    return text.length() <= length
        ? text
        : text.substring(0, length / 2) + "..." + text.substring(text.length() - length / 2);
  }

  private synchronized void append(String lines) {
    boolean fresh = !disk.exists(NAME);
    long size;
    try (DiskFile file = disk.open(NAME)) {
      file.write(file.size(), ByteBuffer.wrap(lines.getBytes(StandardCharsets.UTF_8)));
      file.flush();
      size = file.size();
    }
    boolean full = size >= maxFileBytes;
    if (full) {
      for (int i = ROTATED_FILES; i > 0; i--) {
        String older = i == 1 ? NAME : NAME + "." + (i - 1);
        if (disk.exists(older)) {
          disk.rename(older, NAME + "." + i);
        }
      }
    }
    if (fresh || full) {
      disk.flushDirectory("");
    }
  }
}
