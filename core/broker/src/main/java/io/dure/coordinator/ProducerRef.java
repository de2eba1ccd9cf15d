package io.dure.coordinator;

/** A producer ID with the epoch that fences earlier instances of the producer. */
public record ProducerRef(long id, short epoch) {
  public static final ProducerRef NONE = new ProducerRef(-1, (short) -1);
}
