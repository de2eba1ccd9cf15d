package io.dure.log.segment;

/** A record found by its timestamp. */
public record TimedOffset(long offset, long timestampMs) {}
