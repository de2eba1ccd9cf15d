package io.dure.cli.records;

import io.dure.schema.SchemaDecoder;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A record with the results of decoding its key and its value. */
record ConsumedRecord(
    ConsumerRecord<byte[], byte[]> raw, SchemaDecoder.Result key, SchemaDecoder.Result value) {
  static ConsumedRecord decode(ConsumerRecord<byte[], byte[]> raw, SchemaDecoder decoder) {
    return new ConsumedRecord(raw, decoder.decode(raw.key()), decoder.decode(raw.value()));
  }
}
