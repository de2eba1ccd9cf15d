package io.dure.group.classic;

import io.dure.codec.Blob;
import io.dure.codec.FieldReader;
import io.dure.codec.MalformedData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the topics from the metadata that a consumer sends with JoinGroup. The assignor data that
 * follows the topics is ignored.
 */
public final class Subscription {
  public static final String PROTOCOL_TYPE = "consumer";

  private Subscription() {}

  /**
   * Returns the topics, or empty if the bytes are not a valid subscription. Other applications may
   * use the same protocol type name with a different format.
   */
  public static Optional<List<String>> topics(Blob metadata) {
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
