package io.dure.log;

/** The origin of the batches that a leader appends. */
public enum AppendOrigin {
  /** A producer or a coordinator. The log assigns the offsets and the log append time. */
  LOCAL,
  /** A mirror's source, which has assigned the offsets and timestamps. */
  MIRROR
}
