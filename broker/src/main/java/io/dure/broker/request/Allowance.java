package io.dure.broker.request;

/**
 * How much the sender of one request may still use, by its quotas. A client that goes beyond them
 * has to wait: the response tells for how long, and until then its connection takes no further
 * request (KIP-219). Confined to the event loop of the connection.
 */
public interface Allowance {
  /** For the cluster's own nodes, and while no quota is set. */
  Allowance UNLIMITED =
      new Allowance() {
        @Override
        public boolean isLimited() {
          return false;
        }

        @Override
        public void countProduce() {}

        @Override
        public int fetchBytes() {
          return Integer.MAX_VALUE;
        }

        @Override
        public boolean takeFetch(long bytes) {
          return true;
        }

        @Override
        public boolean takePartitions(int partitions) {
          return true;
        }

        @Override
        public void countPartitions(int partitions) {}

        @Override
        public void awaitPartitions() {}

        @Override
        public void countTime() {}

        @Override
        public int waitMs() {
          return 0;
        }
      };

  /** False if any use is free, so that nothing has to be counted. */
  boolean isLimited();

  /** Counts a produce request, whose records are taken in any case. */
  void countProduce();

  /** The largest fetch that does not make a client wait that has not fetched lately. */
  int fetchBytes();

  /**
   * Counts records for a fetch response. Returns false, without counting them, if the client has
   * used more than its quota already and gets no records before it has waited.
   */
  boolean takeFetch(long bytes);

  /**
   * Counts partitions to create or delete. Returns false, without counting them, if the client has
   * used more than its quota already.
   */
  boolean takePartitions(int partitions);

  /**
   * Counts partitions that are created or deleted in any case. A negative number gives back what
   * was counted and came to nothing.
   */
  void countPartitions(int partitions);

  /** Has the client wait until its quota allows it to create or delete partitions again. */
  void awaitPartitions();

  /**
   * Counts the time that the event loop has spent on the request so far. The wait for it is short,
   * and not every response tells of it.
   */
  void countTime();

  /** How long the client still has to wait: {@code throttle_time_ms} of the response. */
  int waitMs();
}
