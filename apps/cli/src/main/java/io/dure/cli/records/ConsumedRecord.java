package io.dure.cli.records;

import io.dure.search.SearchedRecord;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.table.ExportedRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** A record with its decoded key and value. */
record ConsumedRecord(ConsumerRecord<byte[], byte[]> raw, SearchedRecord content) {
  static ConsumedRecord decode(ConsumerRecord<byte[], byte[]> raw, Decoding decoding) {
    List<RecordHeader> headers = new ArrayList<>();
    for (Header header : raw.headers()) {
      headers.add(new RecordHeader(header.key(), header.value()));
    }
    return new ConsumedRecord(
        raw,
        decoding
            .forTopic(raw.topic())
            .decode(
                raw.partition(), raw.offset(), raw.timestamp(), raw.key(), raw.value(), headers));
  }

  ExportedRecord exported() {
    return new ExportedRecord(raw.topic(), raw.key(), raw.value(), content);
  }
}
