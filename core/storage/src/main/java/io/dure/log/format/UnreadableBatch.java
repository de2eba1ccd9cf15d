package io.dure.log.format;

/**
 * A batch with a valid checksum whose records cannot be decoded, because the producer sent
 * malformed data.
 *
 * @param offset the offset of its first record
 */
public record UnreadableBatch(long offset, String reason) {}
