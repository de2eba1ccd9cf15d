package io.dure.group;

import io.dure.codec.Blob;
import io.dure.codec.FieldReader;
import io.dure.codec.MalformedData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the topics from the metadata that a consumer sends with JoinGroup. The assignor's data
 * after them are ignored.
 */
final class Subscription {
  static final String PROTOCOL_TYPE = "consumer";

  private Subscription() {}

  /**
   * Returns the topics; empty if the bytes are not a subscription. Other programs may use the
   * protocol type's name for something else.
   */
  static Optional<List<String>> topics(Blob metadata) {
    try {
      var in = new FieldReader(metadata.raw());
      in.int16();
      int count = in.int32();
      var topics = new ArrayList<String>();
      for (int i = 0; i < count; i++) {
        topics.add(in.string());
      }
      return Optional.of(topics);
    } catch (MalformedData _) {
      return Optional.empty();
    }
  }
}
