package io.dure.log.format;

/**
 * A batch whose records cannot be unpacked, though its checksum matches: a producer sent it so.
 *
 * @param offset of its first record
 */
public record UnreadableBatch(long offset, String why) {}
