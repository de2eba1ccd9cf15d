package io.dure.cli.records;

import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import java.time.Duration;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The work that {@code dure consume --queue} does for each record. */
interface QueueTask {
  /**
   * Processes a record on a thread other than the consumer's, and returns its acknowledgement. If
   * this method throws, the record is released and the worker stops.
   */
  AcknowledgeType process(ConsumerRecord<byte[], byte[]> record) throws InterruptedException;

  /** Returns the time that the task may continue after a request to stop. */
  Duration grace();

  /** Returns whether output can still be written. If not, the worker acquires no more records. */
  default boolean hasOutput() {
    return TerminalOutput.standard().failure().isEmpty() && !StandardStreams.isOutputPipeClosed();
  }

  /** Returns the position of a record for a message, such as {@code orders-0 offset 7}. */
  static String position(ConsumerRecord<?, ?> record) {
    return "%s-%d offset %d".formatted(record.topic(), record.partition(), record.offset());
  }
}
