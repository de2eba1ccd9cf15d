package io.dure.server.directory;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.NodeId;
import io.dure.base.StoredFile;
import io.dure.broker.request.Audit;
import io.dure.rpc.AdminRequest.ReadAuditLog;
import io.dure.text.PrintableText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  private static final int MAX_CLIENT_LENGTH = 300;

  /** The part of a change that fits on one line. The rest continues on further lines. */
  private static final Pattern LINE = Pattern.compile(".{1,4000}", Pattern.DOTALL);

  private static final int WRITE_CHARS = 1 << 20;

  private final Disk disk;
  private final Clock clock;
  private final long maxFileBytes;

  /** Allows one search at a time, which bounds their memory. */
  private final Object searchLock = new Object();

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
    String author = shorten(client, MAX_CLIENT_LENGTH);
    // One line per request, so that a bulk change does not flood the broker's log.
    log.info(
        "audit: {}: {}{}",
        author,
        shorten(messages.getFirst(), 4_000),
        messages.size() == 1 ? "" : " (and %d more)".formatted(messages.size() - 1));
    String prefix = "%s %s: ".formatted(Instant.ofEpochMilli(clock.wallMs()), author);
    var lines = new StringBuilder();
    for (String message : messages) {
      for (Matcher part = LINE.matcher(message); part.find(); ) {
        if (lines.length() >= WRITE_CHARS) {
          append(lines.toString());
          lines.setLength(0);
        }
        lines.append(prefix).append(part.start() == 0 ? "" : "... ");
        lines.append(PrintableText.escape(part.group())).append('\n');
      }
    }
    append(lines.toString());
  }

  /**
   * Removes the middle of a long text, so that a client's address remains. Client IDs are arbitrary
   * text, so their control characters must not start a new line.
   */
  private static String shorten(String text, int length) {
    return PrintableText.escape(
        text.length() <= length
            ? text
            : text.substring(0, length / 2) + "..." + text.substring(text.length() - length / 2));
  }

  /** Searches the log on a new thread. The response is empty if the files cannot be read. */
  public void search(
      ReadAuditLog query, NodeId self, Consumer<Optional<ReadAuditLog.Response>> respond) {
    Thread.startVirtualThread(() -> {
      Optional<ReadAuditLog.Response> response = Optional.empty();
      var files = new ArrayList<StoredFile>();
      try {
        synchronized (searchLock) {
          openAll(files);
          response = Optional.of(new AuditSearch(query, self.value()).in(files));
        }
      } catch (DiskException e) {
        log.error("failed to read the audit log: {}", e.getMessage());
      } finally {
        respond.accept(response);
        files.forEach(StoredFile::close);
      }
    });
  }

  /** Opens the files, newest first, while they cannot be renamed. */
  private synchronized void openAll(List<StoredFile> into) {
    for (int i = 0; i <= ROTATED_FILES; i++) {
      disk.openStored(i == 0 ? NAME : NAME + "." + i).ifPresent(into::add);
    }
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
