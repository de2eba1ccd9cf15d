package io.dure.broker.fetch;

import org.apache.kafka.common.Uuid;

/**
 * A partition in a fetch request.
 *
 * @param offset the first requested offset (inclusive)
 * @param leaderEpoch the current leader epoch known to the consumer, or -1
 * @param lastFetchedEpoch the epoch of the last record that the consumer fetched, or -1
 */
record FetchItem(Key key, long offset, int maxBytes, int leaderEpoch, int lastFetchedEpoch) {
  /**
   * The topic and partition as specified in the request. Versions up to 12 use the topic name and a
   * zero ID; version 13 and later use the topic ID and an empty name.
   */
  record Key(String topic, Uuid topicId, int partition) {
    boolean isOfSameTopic(Key other) {
      return topicId.equals(other.topicId) && topic.equals(other.topic);
    }
  }
}
