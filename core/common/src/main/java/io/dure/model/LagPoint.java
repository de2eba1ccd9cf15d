package io.dure.model;

/** The total lag of a group in records, at a time in milliseconds since the epoch. */
public record LagPoint(long atMs, long lag) {}
