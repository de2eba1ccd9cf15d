package io.dure.mirror.core;

/** The log start offset, high watermark and last stable offset of a source's partition. */
public record SourceRange(long start, long highWatermark, long lastStable) {}
