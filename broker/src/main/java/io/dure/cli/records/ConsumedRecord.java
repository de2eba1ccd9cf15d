package io.dure.cli.records;

import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** A record with the results of decoding its key and its value. */
record ConsumedRecord(
    ConsumerRecord<byte[], byte[]> raw, SchemaDecoder.Result key, SchemaDecoder.Result value) {
  static ConsumedRecord decode(ConsumerRecord<byte[], byte[]> raw, SchemaDecoder decoder) {
    HeaderLookup headers =
        name -> {
          Header header = raw.headers().lastHeader(name);
          return header == null ? null : header.value();
        };
    return new ConsumedRecord(
        raw,
        decoder.decode(RecordPart.KEY, raw.key(), headers),
        decoder.decode(RecordPart.VALUE, raw.value(), headers));
  }
}
