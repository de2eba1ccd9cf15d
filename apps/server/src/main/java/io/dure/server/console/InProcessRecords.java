package io.dure.server.console;

import io.dure.console.records.LocalRecordReader;
import io.dure.console.records.NodeRecords;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.RegistrySettings;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId;
import io.dure.server.config.Config;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The console's access to the records of this broker. */
public record InProcessRecords(LocalRecordReader reader, SchemaDecoder decoder)
    implements NodeRecords {
  private static final Logger log = LoggerFactory.getLogger(InProcessRecords.class);

  /**
   * Returns the decoder for the configured schema registry. An invalid setting is reported in the
   * log and in the console. It does not prevent startup, because earlier releases ignored it.
   */
  public static SchemaDecoder decoderOf(Config config) {
    Map<String, String> given = config.withPrefix(RegistrySettings.PREFIX);
    if (given.getOrDefault(RegistrySettings.URL, "").isEmpty()) {
      return SchemaDecoder.NONE;
    }
    try {
      return new RegistryDecoder(RegistrySettings.of(given));
    } catch (IllegalArgumentException e) {
      String reason = "the broker's schema.registry settings are invalid: " + e.getMessage();
      log.warn("the console cannot decode records: {}", reason);
      return (part, data, headers, _) ->
          SchemaId.of(part, data, headers)
              .<SchemaDecoder.Result>map(id -> new SchemaDecoder.Undecodable(id.number(), reason))
              .orElseGet(SchemaDecoder.Plain::new);
    }
  }
}
