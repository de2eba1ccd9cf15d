package io.dure.broker.fetch;

import org.apache.kafka.common.Uuid;

/**
 * One partition of a fetch request.
 *
 * @param offset first requested offset (inclusive)
 * @param leaderEpoch current leader epoch as the consumer knows it, or -1
 * @param lastFetchedEpoch epoch of the last record that the consumer fetched, or -1
 */
record FetchItem(Key key, long offset, int maxBytes, int leaderEpoch, int lastFetchedEpoch) {
  /**
   * Topic and partition as in the request: up to version 12 by name, with a zero id; from version
   * 13 on by id, with an empty name.
   */
  record Key(String topic, Uuid topicId, int partition) {}
}
