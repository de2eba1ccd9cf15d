package io.dure.search;

import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId.RecordPart;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A format of keys or values that is known without a schema registry. */
@FunctionalInterface
public interface RecordFormat {
  RecordFormat NONE = (_, _, _) -> Optional.empty();

  /**
   * Decodes a key or a value, or returns empty if the format does not apply to that part.
   *
   * @param key the record's key, on which the format of the value may depend
   */
  Optional<SchemaDecoder.Result> decode(RecordPart part, byte[] data, byte @Nullable [] key);
}
