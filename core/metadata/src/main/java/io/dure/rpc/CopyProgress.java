package io.dure.rpc;

import io.dure.codec.Tag;
import io.dure.model.MirrorFinding;
import java.util.List;
import java.util.Optional;

/**
 * The progress of a mirrored partition, as known to its leader.
 *
 * @param end the end (exclusive) of the committed copy
 * @param sourceEnd the source's high watermark at the last contact, which may be long ago
 * @param lag the number of offsets that are missing; empty unless the source is responding
 * @param behindMs the time since the copy was last complete, or since copying began; 0 only if the
 *     lag is known to be 0
 * @param contactAgeMs the time since the source last responded for this partition
 * @param problem the temporary condition that prevents copying, if any
 * @param copiedBytes the bytes that this leader has copied
 * @param findings what the leader knows to differ from the source
 * @param lastStable the copy's last stable offset
 */
public record CopyProgress(
    long start,
    long end,
    Optional<Long> sourceEnd,
    Optional<Long> lag,
    Optional<Long> behindMs,
    Optional<Long> contactAgeMs,
    Optional<String> problem,
    long copiedBytes,
    long bytesPerSecond,
    @Tag(1) List<MirrorFinding> findings,
    @Tag(value = 2, required = true) long lastStable) {
  /** Returns the number of offsets that the source deleted before they were copied. */
  public long skipped() {
    return findings.stream()
        .filter(it -> it.code() == MirrorFinding.Code.RECORDS_SKIPPED)
        .mapToLong(MirrorFinding::amount)
        .sum();
  }
}
