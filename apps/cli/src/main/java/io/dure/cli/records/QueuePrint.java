package io.dure.cli.records;

import io.dure.cli.terminal.StandardStreams;
import io.dure.search.SearchedRecord.Decoding;
import java.time.Duration;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Prints a record, and accepts it once it is written. If the output is a pipe, its reader must also
 * have read the record, because a pipe discards its contents when the reader exits.
 */
record QueuePrint(Decoding decoding, ConsumeLoop.Printer printer) implements QueueTask {
  @Override
  public AcknowledgeType process(ConsumerRecord<byte[], byte[]> record)
      throws InterruptedException {
    return printer.print(ConsumedRecord.decode(record, decoding))
            && StandardStreams.awaitOutputRead()
        ? AcknowledgeType.ACCEPT
        : AcknowledgeType.RELEASE;
  }

  @Override
  public Duration grace() {
    return Duration.ofSeconds(1);
  }
}
