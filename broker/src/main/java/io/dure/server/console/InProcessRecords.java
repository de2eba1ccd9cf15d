package io.dure.server.console;

import io.dure.config.NodeKeys;
import io.dure.console.records.LocalRecordReader;
import io.dure.console.records.NodeRecords;
import io.dure.console.records.RecordWriter;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.SchemaDecoder;
import io.dure.server.config.Config;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The console's access to the records of this broker and its cluster. */
public record InProcessRecords(LocalRecordReader reader, RecordWriter writer, SchemaDecoder decoder)
    implements NodeRecords {
  private static final Logger log = LoggerFactory.getLogger(InProcessRecords.class);

  /**
   * Returns the decoder for the configured schema registry. An invalid URL is reported in the log
   * and in the console. It does not prevent startup, because earlier releases ignored the setting.
   */
  public static SchemaDecoder decoderOf(Config config) {
    String urls =
        config.isGiven(NodeKeys.SCHEMA_REGISTRY_URL)
            ? config.get(NodeKeys.SCHEMA_REGISTRY_URL)
            : "";
    if (urls.isEmpty()) {
      return SchemaDecoder.NONE;
    }
    Optional<String> userInfo =
        Optional.of(NodeKeys.SCHEMA_REGISTRY_USER_INFO).filter(config::isGiven).map(config::get);
    try {
      return new RegistryDecoder(urls, userInfo.filter(text -> !text.isEmpty()));
    } catch (IllegalArgumentException e) {
      String reason = "the broker setting schema.registry.url is invalid: " + e.getMessage();
      log.warn("the console cannot decode records: {}", reason);
      return data -> {
        OptionalInt id = SchemaDecoder.schemaId(data);
        return id.isPresent()
            ? new SchemaDecoder.Undecodable(id.getAsInt(), reason)
            : new SchemaDecoder.Plain();
      };
    }
  }
}
