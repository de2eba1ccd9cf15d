package io.dure.server.directory;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.base.PrintableText;
import io.dure.broker.request.Audit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: the append-only file {@code audit.log} in the data directory, with one line per
 * operation. Thread-safe.
 */
public final class AuditFile implements Audit {
  private static final Logger log = LoggerFactory.getLogger(AuditFile.class);
  private static final String NAME = "audit.log";

  private final Disk disk;
  private final Clock clock;

  public AuditFile(Disk disk, Clock clock) {
    this.disk = disk;
    this.clock = clock;
  }

  @Override
  public synchronized void write(String actor, String action) {
    // Client IDs are arbitrary text, so their control characters must not start a new line.
    String entry = PrintableText.escape("%s: %s".formatted(actor, action));
    log.warn("audit: {}", entry);
    String line = "%s %s\n".formatted(Instant.ofEpochMilli(clock.wallMs()), entry);
    boolean fresh = !disk.exists(NAME);
    try (DiskFile file = disk.open(NAME)) {
      file.write(file.size(), ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)));
      file.flush();
    }
    if (fresh) {
      disk.flushDirectory("");
    }
  }
}
